/*
 * Replaces getaddrinfo through LD_PRELOAD, so that a slow lookup blocks a real thread. No query reaches a name server.
 * A name under .grove.test resolves to 127.0.0.1, unless the directory GROVE_DEAD_NAMES has a file of that name. Its lookup then fails
 * after ten minutes.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

typedef int (*Getaddrinfo)(const char *, const char *, const struct addrinfo *, struct addrinfo **);

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **result) {
  if (name != NULL && strstr(name, ".grove.test") != NULL) {
    char marker[4096];
    snprintf(marker, sizeof marker, "%s/%s", getenv("GROVE_DEAD_NAMES"), name);
    if (access(marker, F_OK) == 0) {
      sleep(600);
      return EAI_AGAIN;
    }
    name = "127.0.0.1";
  }
  struct addrinfo numeric = {.ai_flags = AI_NUMERICHOST, .ai_socktype = hints == NULL ? 0 : hints->ai_socktype};
  return ((Getaddrinfo)dlsym(RTLD_NEXT, "getaddrinfo"))(name, service, &numeric, result);
}

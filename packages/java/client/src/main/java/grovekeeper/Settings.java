package grovekeeper;

import java.time.Duration;
import java.util.List;

/** The validated settings of a client. {@code tls} is null for plaintext, and {@code clusterId} may be empty. */
record Settings(
        List<String> endpoints,
        Chroot chroot,
        String clusterId,
        String clientName,
        Tls tls,
        List<Credentials.Source> credentials,
        Duration sessionTimeout,
        Duration retryTimeout) {}

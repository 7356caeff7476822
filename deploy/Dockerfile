# syntax=docker/dockerfile:1
#
# docker build --file deploy/Dockerfile --tag grove:0.6.0 .

# This also selects the Node.js version of the archives. After changing it, update the checksums in
# .config/scripts/archives/node-runtime.mjs. To use a mirror or a digest, pass --build-arg BASE_IMAGE=IMAGE.
ARG BASE_IMAGE=node:26.15.1-bookworm-slim

# Extract the files that `npm ci` reads, so that its layer stays cached until a dependency changes.
FROM ${BASE_IMAGE} AS manifests
WORKDIR /grove
COPY . .
RUN mkdir /manifests && cp --parents .npmrc package.json package-lock.json packages/*/package.json services/*/package.json /manifests

# The image contains the npm package, with the dependency versions in package-lock.json. No native code is compiled: the RocksDB binding and
# koffi are prebuilt for amd64 and arm64.
FROM ${BASE_IMAGE} AS build
WORKDIR /grove
COPY --from=manifests /manifests .
RUN --mount=type=cache,target=/root/.npm npm ci --ignore-scripts --prefer-offline
COPY . .
RUN npm run prepare && node .config/scripts/install-package.mjs /image

FROM ${BASE_IMAGE}
# The Kerberos library is loaded only with --kerberos-keytab.
RUN apt-get update && apt-get install --yes --no-install-recommends tini libgssapi-krb5-2 && rm -rf /var/lib/apt/lists/*
# Limit malloc to two arenas: each retains its own memory, and the RocksDB and libuv threads rarely allocate concurrently.
ENV NODE_ENV=production MALLOC_ARENA_MAX=2
# The default for `grove` commands that run inside the container.
ENV GROVE_ENDPOINTS=localhost:7410
COPY --from=build /image /usr/local
# Check that the RocksDB binding works in this image, and cache the result so that startup can skip the check.
RUN node /usr/local/lib/node_modules/grovekeeper/dist/grove/replica/check-native.cjs \
  && install --directory --owner=1000 --group=1000 /var/lib/grove
WORKDIR /var/lib/grove
# A numeric user lets Kubernetes verify runAsNonRoot. The replica writes only to the volume.
USER 1000:1000
# Fail the build, instead of the first start, if this user cannot run the programs.
RUN grove-replica --version && grove --help >/dev/null
VOLUME /var/lib/grove
# Port 2181 is used only with --zookeeper.
EXPOSE 7410 7420 7430 2181
# tini makes SIGTERM work even before the replica has installed its own handler.
ENTRYPOINT ["tini", "--", "grove-replica"]

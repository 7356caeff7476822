# syntax=docker/dockerfile:1
#
# docker build --file deploy/Dockerfile --tag grove:0.2.0 .

# The image installs the output of `npm pack`. No native code is compiled: the RocksDB binding is prebuilt for amd64 and arm64.
FROM node:24-bookworm-slim AS build
WORKDIR /grove
COPY . .
RUN --mount=type=cache,target=/root/.npm npm ci --ignore-scripts \
  && npm run prepare \
  && npm pack --ignore-scripts --pack-destination /tmp \
  && npm install --global --ignore-scripts --prefix /image /tmp/grovekeeper-*.tgz

FROM node:24-bookworm-slim
RUN apt-get update && apt-get install --yes --no-install-recommends tini && rm -rf /var/lib/apt/lists/*
# Limit malloc to two arenas: each retains its own memory, and the RocksDB and libuv threads rarely allocate concurrently.
ENV NODE_ENV=production MALLOC_ARENA_MAX=2
COPY --from=build /image /usr/local
# Check that the RocksDB binding works in this image, and cache the result so that startup can skip the check.
RUN node /usr/local/lib/node_modules/grovekeeper/dist/grove/replica/check-native.cjs \
  && install --directory --owner=1000 --group=1000 /var/lib/grove
WORKDIR /var/lib/grove
# A numeric user lets Kubernetes verify runAsNonRoot. The replica writes only to the volume.
USER 1000:1000
VOLUME /var/lib/grove
# Port 2181 is used only with --zookeeper.
EXPOSE 7410 7420 7430 2181
# tini makes SIGTERM work even before the replica has installed its own handler.
ENTRYPOINT ["tini", "--", "grove-replica"]

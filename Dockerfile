# The image of nodes and operator: built in one stage on Debian 12 or 13, run from a second one with the libraries alone. Where
# there is no registry, ./dev image makes the same from the last stage of this file.
ARG BASE=docker.io/library/debian:bookworm-slim

# The packages have a layer before the sources, so a change of the code does not install them again.
FROM ${BASE} AS tools
# ./dev fetches the compiler with it.
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
WORKDIR /src
COPY dev .
RUN ./dev deps build

FROM tools AS build
COPY . .
RUN ./dev build release guccho-node guccho-operator guccho

FROM ${BASE}
ARG PACKAGES="libprometheus-cpp-core1.0 libcpprest2.10 libpugixml1v5 liblua5.1-0 lua-bitop zlib1g libzstd1 libstemmer0d age redis-tools ca-certificates"
ARG PACKAGES_bookworm="libgrpc++1.51 libprotobuf32 libfmt9 libspdlog1.10 libyaml-cpp0.7 libre2-9 libsimdjson14 libutf8proc2 libhwy1 libssl3 libcurl4 libabsl20220623 libboost-filesystem1.74.0"
ARG PACKAGES_trixie="libgrpc++1.51t64 libprotobuf32t64 libfmt10 libspdlog1.15 libyaml-cpp0.8 libre2-11 libsimdjson25 libutf8proc3 libhwy1t64 libssl3t64 libcurl4t64 libabsl20240722 libboost-filesystem1.83.0"
RUN . /etc/os-release \
 && libraries=$(printenv "PACKAGES_$VERSION_CODENAME" || { echo "BASE must be Debian 12 or 13" >&2; exit 1; }) \
 && apt-get update -q \
 && apt-get install -y -q --no-install-recommends ${PACKAGES} $libraries \
 && rm -rf /var/lib/apt/lists/*
# Numbers that stay: files on volumes belong to them.
RUN echo 'guccho:x:10001:10001::/data:/usr/sbin/nologin' >>/etc/passwd \
 && echo 'guccho:x:10001:' >>/etc/group \
 && install -d -o 10001 -g 10001 /data
COPY --from=build /src/build/release/bin/guccho-node /src/build/release/bin/guccho-operator /src/build/release/bin/guccho \
     /src/deploy/image/guccho-cli /usr/local/bin/
COPY --from=build /src/build/release/lib/guccho/libstdc++.so.6 /usr/local/lib/guccho/
# Not by name, since Kubernetes takes only a number as proof that it is not root.
USER 10001:10001
WORKDIR /data
# RESP, router, cluster bus, admin, metrics, health
EXPOSE 6379 6380 16379 7379 9121 9122
ENTRYPOINT ["guccho-node"]
# Without a password, protected mode refuses each client outside the container. Own arguments take the place of these.
CMD ["--dir", "/data", "--port", "6379", "--router-port", "6380", "--metrics-port", "9121", "--health-port", "9122"]

# docker build -f deploy/Dockerfile -t muster .
# docker run -d --name muster --stop-timeout 60 -v muster:/data -p 8000:8000 -p 127.0.0.1:8001:8001 \
#   -e MUSTER_JWT_KEY -e MUSTER_API_KEY muster
# Export both keys first. Keep --stop-timeout: a graceful shutdown takes about 30 s, and Docker's default is 10 s.
# For scheduled backups, also pass MUSTER_BACKUP_LOCATION (the URL of a bucket), MUSTER_BACKUP_ACCESS_KEY and
# MUSTER_BACKUP_SECRET_KEY.
# To include the demo's chess page, run `make chess` before the build.
FROM golang:1.26 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -ldflags="-s -w" -o /muster ./cmd/muster && mkdir /data

FROM scratch
COPY --from=build /muster /usr/bin/muster
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=build --chown=65532:65532 /data /data
ENV PATH=/usr/bin
USER 65532:65532
VOLUME /data
EXPOSE 8000 8001 7946/tcp 7946/udp 7947 7948
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/bin/muster"]
CMD ["serve", "--data", "/data", "--listen", "0.0.0.0:8000", "--api-listen", "0.0.0.0:8001"]

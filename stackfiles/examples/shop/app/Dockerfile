# The shop needs only psql and a web server, so the build installs no packages.
FROM postgres:18
COPY --from=busybox:musl /bin/busybox /usr/local/bin/httpd
COPY shop /usr/local/bin/
RUN chmod 755 /usr/local/bin/shop \
  && mkdir -p /www/cgi-bin && ln -s /usr/local/bin/shop /www/cgi-bin/index.cgi
USER nobody
STOPSIGNAL SIGTERM

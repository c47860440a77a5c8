#!/bin/sh
# Answers a request with the version of the code, the host, and the orders in the database, which is the program itself
# or the one that it calls. A database stores an order if the query is "order".
write-files
if [ -n "$ORDERS" ]; then
  [ "$QUERY_STRING" != order ] || echo kept >"$ORDERS"
  orders=$(cat "$ORDERS" 2>/dev/null || echo empty)
elif [ -n "$DATABASE_URL" ]; then
  address=${DATABASE_URL#*@}
  orders=$(timeout 3 wget -qO- "http://${address%/*}/cgi-bin/page" | cut -d ' ' -f 3)
  : "${orders:=unreachable}"
fi
echo
echo "$(cat "$CODE") $HOST ${orders:-}"

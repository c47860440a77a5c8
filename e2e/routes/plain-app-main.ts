import { createSocket } from 'node:dgram';
import { appendFileSync, existsSync } from 'node:fs';
import { createServer } from 'node:http';

/*
 * An app as people write it: it opens its port after START_MS, and ends at SIGTERM without waiting for requests. With
 * DEAF, it has no handler, and with BROKEN it crashes. It sends the header x-order of each request to the UDP port 9000
 * of LEDGER, and answers with the time when it began to listen. It is alone in its image.
 */
const { START_MS, DEAF, BROKEN, LEDGER } = process.env;
const ledger = createSocket('udp4');
let listensSince = 0;

const server = createServer(({ headers: { 'x-order': order } }, response) => {
  const answer = (): void => void response.setHeader('content-type', 'text/html').end(String(listensSince));
  if (order === undefined) answer();
  else ledger.send(order, 9000, LEDGER, answer);
}).on('upgrade', (_, socket) => {
  // The answer to the sample key of RFC 6455, section 1.3.
  const accept = 'Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=';
  socket
    .on('error', () => undefined)
    .write(`HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n${accept}\r\n\r\n`);
});

if (!DEAF) process.on('SIGTERM', () => process.exit(0));
setTimeout(() => {
  if (BROKEN) throw new Error('this release is broken');
  if (existsSync('/data')) appendFileSync('/data/starts', `${Date.now()}\n`.repeat(1_000));
  server.listen(8080, () => (listensSince = Date.now()));
}, Number(START_MS));

import { createSocket } from 'node:dgram';
import { appendFileSync, existsSync } from 'node:fs';
import { createServer } from 'node:http';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';

/*
 * An app as people write it: it opens its port after START_MS, and ends at SIGTERM without waiting for requests. With
 * DEAF, it has no handler, and with BROKEN it crashes. It sends the header x-order of each request to the UDP port 9000
 * of LEDGER, and answers with the time when it began to listen. It is alone in its image.
 * /upload answers with the size of the body, /download?N sends a byte each second for N seconds, and /stall sends only
 * its headers. At SIGTERM, it closes its WebSockets with the code 1001.
 */
const { START_MS, DEAF, BROKEN, LEDGER } = process.env;
const ledger = createSocket('udp4');
let listensSince = 0;

const webSockets = new Set<Duplex>();
const CLOSE_GOING_AWAY = Buffer.from([0x88, 2, 0x03, 0xe9]);

const server = createServer((request, response) => {
  const [path, seconds] = (request.url ?? '').split('?');
  const order = request.headers['x-order'];
  if (path === '/upload')
    return void text(request).then(
      ({ length }) => response.end(String(length)),
      () => undefined,
    );
  if (path === '/stall') return response.flushHeaders();
  if (path === '/download') {
    const send = (left: number): void =>
      void (left === 0 ? response.end() : response.write('x', () => setTimeout(send, 1_000, left - 1)));
    return send(Number(seconds));
  }
  const answer = (): void => void response.setHeader('content-type', 'text/html').end(String(listensSince));
  if (order === undefined) answer();
  else ledger.send(order, 9000, LEDGER, answer);
}).on('upgrade', (_, socket) => {
  // The answer to the sample key of RFC 6455, section 1.3.
  const accept = 'Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=';
  webSockets.add(socket);
  socket
    .on('error', () => undefined)
    .write(`HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n${accept}\r\n\r\n`);
});

if (!DEAF)
  process.on('SIGTERM', () => {
    for (const socket of webSockets) socket.write(CLOSE_GOING_AWAY);
    process.exit(0);
  });
setTimeout(() => {
  if (BROKEN) throw new Error('this release is broken');
  if (existsSync('/data')) appendFileSync('/data/starts', `${Date.now()}\n`.repeat(1_000));
  server.listen(8080, () => (listensSince = Date.now()));
}, Number(START_MS));

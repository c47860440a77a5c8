import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { createServer as createH2cServer } from 'node:http2';
import { createInterface } from 'node:readline';
import { HEADER_ROOM, manyHeaders } from './headers.js';

/*
 * A task behind the proxy: node site.js NAME. Speaks HTTP at 8080 and 8082, and h2c at 8081. Prints "ready", and "pending"
 * for each request that it keeps open. The line "release" ends these, and "count" prints how many came to /crash.
 * "release POST" ends only POSTs. "orders" prints the values of x-order that it has got since it last did so.
 * /quiet never answers, nor does the task that x-hang names.
 * After /idle, it prints how many milliseconds the proxy has kept that connection.
 * /headers answers with large headers, and /echo of h2c sends back what it gets.
 */

export interface Seen {
  task: string;
  port: number;
  url: string;
  peer: string;
  headers: Record<string, string>;
  bytes: number;
}

const [, , task = ''] = process.argv;
const pending: ServerResponse[] = [];
let crashes = 0;
const orders: unknown[] = [];

const servers = [8080, 8082].map((port) =>
  createServer({ keepAliveTimeout: 0, maxHeaderSize: HEADER_ROOM }, (request, response) => {
    const { url = '', headers, socket } = request;
    let bytes = 0;
    request.on('data', (chunk: Buffer) => (bytes += chunk.length));
    request.on('end', () => {
      if (headers['x-order']) orders.push(headers['x-order']);
      const answer = (): void =>
        void response.end(JSON.stringify({ task, port, url, peer: socket.remoteAddress, headers, bytes }));
      if (url === '/idle') {
        const since = performance.now();
        socket.once('close', () => console.log(performance.now() - since));
        answer();
      } else if (url === '/crash') {
        crashes++;
        socket.destroy();
      } else if (url === '/events') {
        response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: first\n\n');
        pending.push(response);
        console.log('pending');
      } else if (headers['x-hang'] === task) console.log('pending');
      else if (url.startsWith('/headers')) response.writeHead(200, manyHeaders(url)).end(JSON.stringify(headers));
      else if (url !== '/quiet') {
        if (headers['x-fail'] === task) response.statusCode = 500;
        if (headers['x-slow'] === task) setTimeout(answer, 200);
        else answer();
      }
    });
  })
    .on('upgrade', (_, socket) => {
      // The answer to the sample key of RFC 6455, section 1.3. The proxy requires one.
      const accept = 'Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=';
      socket.write(`HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n${accept}\r\n\r\n`);
      socket.on('error', () => undefined).pipe(socket);
    })
    .listen(port, '0.0.0.0'),
);

const h2c = createH2cServer({ maxHeaderListPairs: 1000 }, (request, response) => {
  const { url, headers } = request;
  if (url === '/echo') return void request.pipe(response);
  if (url.startsWith('/headers')) return void response.writeHead(200, manyHeaders(url)).end(JSON.stringify(headers));
  response.addTrailers({ 'grpc-status': '0' });
  response.setHeader('content-type', 'application/grpc');
  response.end(task);
}).listen(8081, '0.0.0.0');

await Promise.all([...servers, h2c].map((server) => once(server, 'listening')));
console.log('ready');
for await (const line of createInterface({ input: process.stdin })) {
  if (line === 'count') console.log(crashes);
  else if (line === 'orders') console.log(JSON.stringify(orders.splice(0)));
  else
    for (const response of pending.splice(0))
      if (line === 'release' || line.endsWith(` ${response.req.method}`)) response.end('data: last\n\n');
}

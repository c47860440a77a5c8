import { createSocket } from 'node:dgram';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { hostname } from 'node:os';

/*
 * The server that receives the load, over HTTP and UDP. Each answer contains the server's name and version, and the
 * client's address and port as the server sees them. At SIGTERM, it finishes open requests. It is alone in its image,
 * so it imports nothing from the project.
 */

const settings = {
  port: Number(process.env['PORT'] ?? 8080),
  udpPort: Number(process.env['UDP_PORT'] ?? 8081),
  version: process.env['VERSION'] ?? '',
  /** Milliseconds before it listens. */
  start: Number(process.env['START_MS'] ?? 0),
  /** Default service time of a request in milliseconds. */
  delay: Number(process.env['DELAY_MS'] ?? 0),
  /**
   * How long the server accepts requests after SIGTERM, so that clients that have just connected are served too. In
   * milliseconds.
   */
  drain: Number(process.env['DRAIN_MS'] ?? 500),
  /** Default status of an answer at `/`. */
  status: Number(process.env['STATUS'] ?? 200),
  /** It ends at SIGTERM, whatever it is doing. */
  isAbrupt: process.env['ABRUPT'] === '1',
};
const server = process.env['TASK'] || hostname();

let healthy = true;
let draining = false;
/** Number of UDP requests without an answer yet. */
let pending = 0;

const after = (ms: number, work: () => void): void => {
  if (ms > 0) setTimeout(work, ms);
  else work();
};

/** Returns an IPv4 address in its usual form, even if it comes from an IPv6 socket. */
const plain = (address = ''): string => address.replace(/^::ffff:/, '');

function serve(request: IncomingMessage, response: ServerResponse): void {
  const { pathname, searchParams } = new URL(request.url ?? '/', 'http://server');
  const client = plain(request.socket.remoteAddress);
  request.resume();
  if (pathname === '/health/fail' || pathname === '/health/ok') healthy = pathname === '/health/ok';
  const asked = Number(searchParams.get('status') ?? (pathname === '/' ? settings.status : 200));
  const status = pathname === '/health' && !healthy ? 503 : asked;
  const body = { server, version: settings.version, client, port: request.socket.remotePort, healthy, path: pathname };
  after(Number(searchParams.get('delay') ?? (pathname === '/' ? settings.delay : 0)), () => {
    const text = `${JSON.stringify(body)}\n`;
    response.writeHead(status, {
      'content-type': 'application/json',
      'content-length': Buffer.byteLength(text),
      'x-server': server,
      'x-version': settings.version,
      'x-client': request.headers['x-forwarded-for'] ?? client,
      ...(draining && { connection: 'close' }),
    });
    response.end(text);
  });
}

const http = createServer(serve);
after(settings.start, () => http.listen(settings.port));
const udp = createSocket('udp6').bind(settings.udpPort); // also for IPv4

udp.on('message', (message, { address, port }) => {
  pending += 1;
  after(settings.delay, () => {
    const body = { id: message.toString(), server, version: settings.version, client: plain(address), port };
    udp.send(JSON.stringify(body), port, address, (error) => {
      pending -= 1;
      if (error) console.error(`no answer to ${address}:${port}: ${error.message}`);
      if (draining && http.listening === false) closeUdp();
    });
  });
});

let closed = false;
function closeUdp(): void {
  if (closed || pending > 0) return;
  closed = true;
  udp.close();
}

for (const signal of ['SIGTERM', 'SIGINT'] as const) {
  process.on(signal, () => {
    if (settings.isAbrupt) process.exit(0);
    if (draining) return;
    draining = true;
    console.log(`${signal}: finishing what has begun`);
    setTimeout(() => {
      http.close(() => console.log('the last connection has ended'));
      closeUdp();
    }, settings.drain);
  });
}
http.on('listening', () => console.log(`${server} serves TCP ${settings.port} and UDP ${settings.udpPort}`));

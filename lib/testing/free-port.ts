import { createServer, type Server } from 'node:net';
import { must } from '../assert.js';

/**
 * Ports below the range from which the kernel chooses by itself (net.ipv4.ip_local_port_range starts at 32768). So no
 * connection takes a port that a test has closed for a while. Each process takes ranges for itself, and uses each port
 * once.
 */
const FIRST = 10_000;
const RANGE_SIZE = 100;
const RANGES = 220;
const ports = generatePorts();

/** Returns a port of 127.0.0.1 on which nothing listens. */
export async function freePort(): Promise<number> {
  const { value } = await ports.next();
  return must(value, 'a range of ports that no process has taken');
}

async function* generatePorts(): AsyncGenerator<number, undefined> {
  for (let i = 0; i < RANGES; i++) {
    const first = FIRST + ((process.pid + i) % RANGES) * RANGE_SIZE;
    // This process listens there until it ends, so that no other takes the range.
    const lock = await listen(first);
    if (!lock) continue;
    lock.unref();
    for (let port = first + 1; port < first + RANGE_SIZE; port++) {
      const server = await listen(port);
      if (!server) continue;
      await new Promise((resolve) => server.close(resolve));
      yield port;
    }
  }
  return undefined;
}

/** Returns undefined if the port is taken. */
function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}

/**
 * For `node --import`. When the program is about to end, it connects to a name whose first address is slow, and whose
 * second one refuses. It prints "far host: " and the result.
 */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type LookupFunction } from 'node:net';

const DISTANCE_MS = 400;

/** Loopback has no delay. But while the thread stands still, the program cannot see that it has its connection. */
const lookup: LookupFunction = (_name, _options, found) =>
  setImmediate(() => {
    found(
      null,
      ['127.0.0.1', '127.0.0.2'].map((address) => ({ address, family: 4 })),
    );
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, DISTANCE_MS);
  });

async function visit(): Promise<void> {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const socket = connect({ host: 'far.test', port: (server.address() as AddressInfo).port, lookup });
  const result = await once(socket, 'connect').then(
    () => 'connected',
    (error: NodeJS.ErrnoException) => error.code,
  );
  process.stdout.write(`far host: ${result}\n`, () => exit(0));
}

const exit = process.exit.bind(process);
const postponed = new Error('the end must wait');
process.exit = () => {
  throw postponed;
};
process.on('uncaughtException', (error) => error === postponed || exit(1));
process.once('beforeExit', () => void visit());

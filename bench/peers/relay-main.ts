/** Runs in a lab host, and lets processes outside reach a port of its loopback. Arguments: SOCKET PORT. */
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';

const [socket, port] = process.argv.slice(2);
createServer((client) => {
  const server = connect({ host: '127.0.0.1', port: Number(port), noDelay: true });
  pipeline(client, server, client, () => client.destroy()); // the client sees an error as a closed connection
}).listen(socket);

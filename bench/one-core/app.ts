import { createServer } from 'node:http';

/* The application of bench/one-core.ts. Arguments: the path of its socket, and the CPU milliseconds for a request. */

const [socket = '', workMs = ''] = process.argv.slice(2);

createServer((_, response) => {
  const start = process.cpuUsage();
  for (let used = 0; used < Number(workMs) * 1000;) {
    const { user, system } = process.cpuUsage(start);
    used = user + system;
  }
  response.end();
}).listen(socket);

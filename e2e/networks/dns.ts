/** A name server and a client for scenarios, as commands for a host or a container of the probe image. */

/** Returns a server at port 53 of `at`, over UDP and TCP, that answers each query with the address `answer`. */
export const nameServer = (answer: string, at = '0.0.0.0'): string[] => [
  'node',
  '-e',
  `const [answer, at] = process.argv.slice(1);
  const reply = (query) => Buffer.concat([
    query.subarray(0, 2), Buffer.from('81800001000100000000', 'hex'), query.subarray(12, query.indexOf(0, 12) + 5),
    Buffer.from('c00c00010001000000000004', 'hex'), Buffer.from(answer.split('.').map(Number))]);
  const udp = require('dgram').createSocket('udp4', (query, from) => udp.send(reply(query), from.port, from.address));
  udp.bind(53, at);
  require('net').createServer((socket) => socket.on('error', () => {}).on('data', (framed) => {
    const bytes = reply(framed.subarray(2));
    socket.write(Buffer.concat([Buffer.from([0, bytes.length]), bytes]));
  })).listen(53, at);
  process.on('SIGTERM', () => process.exit());`,
  answer,
  at,
];

/**
 * Returns a client that asks for a name `times` times, and never repeats a query. It prints each different result once:
 * the last address of the answer, a code such as SERVFAIL, an error of the socket, or "silence".
 */
export const asking = (name: string, { server = '127.0.0.11', over = 'udp', times = 1 } = {}): string[] => [
  'node',
  '-e',
  `const [name, server, over, times] = process.argv.slice(1);
  const labels = name.split('.').flatMap((label) => [label.length, ...Buffer.from(label)]);
  const query = Buffer.from([0, 7, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, ...labels, 0, 0, 1, 0, 1]);
  const read = (reply) => ({ 2: 'SERVFAIL', 3: 'NXDOMAIN', 5: 'REFUSED' })[reply[3] & 15] ?? reply.subarray(-4).join('.');
  const ask = () => new Promise((resolve) => {
    let turns = 0;
    setInterval(() => ++turns === 200 && resolve('silence'), 100);
    const socket = over === 'udp' ? require('dgram').createSocket('udp4') : new (require('net').Socket)();
    socket.on('error', ({ code }) => resolve(code));
    socket.on('message', (reply) => resolve(read(reply))).on('data', (framed) => resolve(read(framed.subarray(2))));
    socket.connect(53, server, () => over === 'udp' ? socket.send(query) : socket.write(Buffer.from([0, query.length, ...query])));
  });
  (async () => {
    const results = new Set();
    for (let i = 0; i < Number(times) && !results.has('silence'); i++) results.add(await ask());
    process.stdout.write([...results].join(' '), () => process.exit());
  })();`,
  name,
  server,
  over,
  String(times),
];

/**
 * Returns a client that prints the address that glibc finds. It gives up at once after a refusal, and has more attempts
 * than by default, for busy machines.
 */
export const lookingUp = (name: string): string[] => [
  ...['env', 'RES_OPTIONS=attempts:5', 'node', '-e'],
  `require('dns').promises.lookup(process.argv[1], 4).then(({ address }) => console.log(address))`,
  name,
];

/** Servers and proxies on loopback. The client is a process, since Node.js reads its trusted CAs when it starts. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { connect, createServer as createTcpServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pipeline, type Duplex } from 'node:stream';
import test, { type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { DAY, SystemClock } from '../../../lib/clock.js';
import { ownCertificate } from '../../../manager/routes/certificates/testing/own-certificate.js';
import { folderFor } from '../testing/fake-nodejs.js';
import { download } from './download.js';

const CLIENT = `import { NodejsMirror } from ${JSON.stringify(new URL('mirror.js', import.meta.url))};
const mirror = new NodejsMirror(process.argv[1], { env: process.env, clock: { after: () => () => {} } });
process.stdout.write(await mirror.get(process.argv[2]).catch((error) => error.message));`;

async function setUp(t: TestContext) {
  const { leaf: cert, key, root } = await ownCertificate(['127.0.0.1'], new SystemClock().now(), DAY);
  const NODE_EXTRA_CA_CERTS = join(folderFor(t), 'ca.pem');
  writeFileSync(NODE_EXTRA_CA_CERTS, root);
  const listen = async (server: Server): Promise<number> => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    return (server.address() as AddressInfo).port;
  };
  const serve: RequestListener = ({ url = '', headers }, response) => {
    const location = { '/moved': '/file', '/loop': '/loop', '/plain': `http://${headers.host}/file` }[url];
    if (location) response.writeHead(302, { location }).end();
    else if (url === '/cut') response.write('part', () => response.destroy());
    else response.end(headers['proxy-authorization'] ?? 'content');
  };
  const port = await listen(createTlsServer({ cert, key }, serve));

  const tunnels: string[] = [];
  const tunnel = ({ url = '', headers }: IncomingMessage, socket: Duplex): void => {
    if (headers['proxy-authorization'] !== `Basic ${btoa('user:p@ss')}`)
      return void socket.end('HTTP/1.1 407 No\r\n\r\n');
    tunnels.push(url);
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(socket, connect(port, '127.0.0.1'), socket, () => undefined);
  };
  const proxies = {
    http: await listen(createServer(({ url }, response) => response.end(`proxied ${url}`)).on('connect', tunnel)),
    https: await listen(createTlsServer({ cert, key }).on('connect', tunnel)),
  };
  const proxy = (scheme: 'http' | 'https', password = 'p%40ss'): string =>
    `${scheme}://user:${password}@127.0.0.1:${proxies[scheme]}`;
  const get = async (path: string, env = {}, site = 'https://127.0.0.1'): Promise<string> => {
    const args = ['--input-type=module', '-e', CLIENT, `${site}:${port}`, path];
    return (await promisify(execFile)(process.execPath, args, { env: { NODE_EXTRA_CA_CERTS, ...env } })).stdout;
  };
  return { get, proxy, tunnels, port };
}

test('download: refuses a redirect away from HTTPS, a loop, and a body that breaks off', async (t) => {
  const { get } = await setUp(t);
  assert.match(await get('plain'), /redirects to http:.*, which is not HTTPS/);
  assert.match(await get('loop'), /redirects more than 10 times/);
  assert.match(await get('cut'), /^cannot get Node.js from/);
});

test('download: goes through a proxy, also after a redirect, and only the proxy sees its login', async (t) => {
  const { get, proxy, tunnels, port } = await setUp(t);
  assert.equal(await get('moved', { HTTPS_PROXY: proxy('http') }), 'content');
  assert.equal(await get('file', { https_proxy: proxy('https') }), 'content');
  assert.deepEqual(tunnels, Array(3).fill(`127.0.0.1:${port}`));
  assert.equal(
    await get('file', { http_proxy: proxy('http') }, 'http://127.0.0.1'),
    `proxied http://127.0.0.1:${port}/file`,
  );
  const refusal = await get('file', { HTTPS_PROXY: proxy('http', 'secret') });
  assert.match(refusal, /status 407 \(through the proxy 127.0.0.1:\d+ of \$HTTPS_PROXY\)/);
  assert.doesNotMatch(refusal, /secret/);
});

test("download: checks the server's certificate inside the proxy's tunnel", async (t) => {
  const { get, proxy } = await setUp(t);
  const https_proxy = proxy('http');
  assert.match(await get('file', { https_proxy }, 'https://localhost'), /does not match certificate/);
  assert.match(await get('file', { https_proxy, NODE_EXTRA_CA_CERTS: undefined }), /\$NODE_EXTRA_CA_CERTS can name/);
});

test('download: an abort closes the connection to a proxy that has fallen silent', async (t) => {
  for (const answer of ['', 'HTTP/1.1 200 OK\r\n\r\n', 'HTTP/1.1 407 No\r\n\r\n']) {
    const controller = new AbortController();
    const closed = Promise.withResolvers();
    const server = createTcpServer((socket) => {
      socket.on('close', closed.resolve).on('error', closed.resolve);
      socket.once('data', () => (answer === '' ? controller.abort() : socket.write(answer)));
      socket.on('data', (data) => !data.includes('CONNECT') && controller.abort());
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    await assert.rejects(
      download(`https://${address}`, { https_proxy: address }, controller.signal),
      /through the proxy/,
    );
    controller.abort();
    await closed.promise;
  }
});

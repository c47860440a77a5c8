/** For tests: a manager that listens on a port of loopback, and clients with the certificates of roles. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { freePort } from '../../lib/testing/free-port.js';
import type { ClientCredentials } from '../../model/access/credentials.js';
import type { Role } from '../../proto/rpc/caller.js';
import { createNodeCsr, generateKeys, privateKeyToPem } from '../../proto/x509.js';
import { Host, unary, until } from './hosts.js';

export type Tls = Omit<ClientCredentials, 'hosts'>;
export const UPGRADE = { Connection: 'Upgrade', Upgrade: 'tcp' };

/** `prepare` gets the host before its daemon starts. */
export async function managerForHolders(t: TestContext, prepare?: (host: Host) => void) {
  const port = await freePort();
  const host = await Host.make(t);
  prepare?.(host);
  await host.start({ dockerApi: true, apiAt: { host: '127.0.0.1', port } });
  await host.init();
  const { control } = host;
  const certified = async (sign: (csr: Buffer) => Promise<{ certificate: Buffer; root: Buffer }>): Promise<Tls> => {
    const keys = await generateKeys();
    const { certificate, root } = await sign(Buffer.from(await createNodeCsr(keys)));
    return { ca: root.toString(), cert: certificate.toString(), key: await privateKeyToPem(keys.privateKey) };
  };
  const grant = (name: string, role: Role, lifetime = 0): Promise<Tls> => {
    const asked = { name, role, lifetime, stacks: role === 'deploy' ? ['shop'] : [] };
    return certified((csr) => unary(control, 'AddCertificate', { grant: asked, csr }));
  };
  const send = (tls: Tls, line: string, headers = {}) => {
    const [method, path] = line.split(' ');
    return request({ host: '127.0.0.1', port, method, path, headers, agent: false, ...tls });
  };
  const ask = async (tls: Tls, line: string, headers = {}, body = '') => {
    const call = send(tls, line, headers).end(body);
    const [answer] = (await once(call, 'response')) as [IncomingMessage];
    return { code: answer.headers['swarm-error'], status: answer.statusCode, text: await text(answer) };
  };
  const switched = async (tls: Tls): Promise<Socket> => {
    const upgraded = await once(send(tls, 'POST /swarm/control', UPGRADE).end(), 'upgrade');
    const [, socket, head] = upgraded as [unknown, Socket, Buffer];
    socket.unshift(head);
    return socket;
  };
  /** Returns the path of a socket whose connections lead to the control API over the network. */
  const relay = async (tls: Tls, name: string): Promise<{ unix: string }> => {
    const unix = join(host.dir, `${name}.sock`);
    const server = createServer((client) => {
      void switched(tls).then((far) => client.pipe(far.on('error', () => client.destroy())).pipe(client));
      client.on('error', () => undefined);
    });
    await once(server.listen(unix), 'listening');
    t.after(() => server.close());
    return { unix };
  };
  const admin = await grant('ana', 'admin');
  const served = () =>
    until('it listens', () =>
      ask(admin, 'GET /nodes').then(
        ({ status }) => status === 200,
        () => false,
      ),
    );
  await served();
  return { host, control, admin, certified, grant, send, ask, switched, relay, served };
}

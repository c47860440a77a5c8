import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import test, { type TestContext } from 'node:test';
import { EngineClient } from './client.js';
import { createTunnelTransport } from './dialing-agent.js';

/** A client whose connections stay open when the other side ends, as tunnels do. */
async function tunnelled(t: TestContext) {
  const server = createServer((_, response) => response.end('OK')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const tunnels: Socket[] = [];
  const way = createTunnelTransport(async () => {
    const tunnel = connect({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, allowHalfOpen: true });
    tunnels.push(tunnel);
    await once(tunnel, 'connect');
    return tunnel;
  });
  t.after(() => {
    way.agent.destroy();
    server.close();
  });
  return { server, tunnels, client: new EngineClient({ addr: 'the node', ...way }) };
}

test('one tunnel serves many requests', async (t) => {
  const { client, tunnels } = await tunnelled(t);
  for (let count = 0; count < 3; count++) assert.equal(await client.get('/_ping'), 'OK');
  assert.equal(tunnels.length, 1);
});

test('an idle tunnel that the node has ended gets no request', async (t) => {
  const { client, server, tunnels } = await tunnelled(t);
  await client.get('/_ping');
  server.closeAllConnections();
  await Promise.race(['end', 'close'].map((event) => once(tunnels[0]!, event))); // Node.js may close it by itself
  assert.equal(await client.get('/_ping'), 'OK');
  assert.equal(tunnels.length, 2);
});

import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import type { NetworkChangesInput } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import { changesOf, endpointRecord, node, serviceRecord, WEB } from '../testing/network.js';

const HOST = '192.168.0.100';
const port = (service_id: string, published_port: number, target_port: number, host_ip = '') =>
  ({
    key: `udp/${published_port}${host_ip && `/${host_ip}`}`,
    protocol: 'udp',
    ...{ service_id, published_port, target_port, host_ip },
  }) as const;
/** The service web publishes two ports, and has its task at 10.0.0.12. That of the service log is at 10.0.0.13. */
const BOTH: NetworkChangesInput = {
  ...WEB,
  update_endpoints: [...(WEB.update_endpoints ?? []), endpointRecord('t3', 'log', 'ing', '10.0.0.13')],
  update_ports: [port('web', 53, 5353), port('web', 514, 514), port('idle', 600, 600)],
};

/** Flows by name: their destination, and who answers. */
const FLOWS = {
  'to 53': [`${HOST}:53`, '10.0.0.12:5353'],
  'to 53 on loopback': ['127.0.0.1:53', '10.0.0.12:5353'],
  'to 514': [`${HOST}:514`, '10.0.0.12:514'],
  'to 600, which had no task': ['127.0.0.1:600', '127.0.0.1:600'],
  'to a port in host mode': [`${HOST}:700`, '172.17.0.2:700'],
  'to the virtual address': ['10.0.1.2:7', '10.0.1.12:7'],
  'to another host': ['192.168.0.9:53', '192.168.0.9:53'],
  'to the name server': ['10.0.1.1:53', '10.0.1.1:53'],
  'redirected to the name server': ['192.168.0.9:53', '10.0.1.1:53'],
} satisfies Record<string, [string, string]>;

/** Opens a node with these flows. `forgotten` returns the names of those that were removed. */
async function withFlows(t: TestContext, flows: Record<string, [string, string]> = FLOWS) {
  const { host, open } = node(t);
  const networks = await open();
  t.after(() => networks.close());
  networks.update(changesOf(BOTH), 'full');
  await networks.waitUntilSettled();
  const all = Object.entries(flows).map(([name, [to, from]]) => {
    const [[dst, dport], [src, sport]] = [to.split(':'), from.split(':')];
    const listed = `udp 17 20 src=192.168.0.7 dst=${dst} sport=9 dport=${dport} src=${src} dst=192.168.0.7 sport=${sport} dport=9`;
    return { name, listed, removal: `conntrack -D -p udp -d ${dst} --dport ${dport} --reply-src ${src}` };
  });
  host.flows['udp'] = all.map(({ listed }) => listed).join('\n');
  const forgotten = (): string[] => all.flatMap(({ name, removal }) => (host.forgotten.includes(removal) ? name : []));
  return { host, networks, forgotten };
}

const TO_53 = ['to 53', 'to 53 on loopback'] as const;
const CASES: [string, NetworkChangesInput, readonly (keyof typeof FLOWS)[]][] = [
  ['a port is removed', { remove_ports: ['udp/53'] }, TO_53],
  ['a port is given to another service', { update_ports: [port('log', 53, 5353)] }, TO_53],
  ['a port gets another target', { update_ports: [port('web', 53, 53)] }, TO_53],
  [
    'a port is narrowed to one address',
    { remove_ports: ['udp/53'], update_ports: [port('web', 53, 5353, '127.0.0.1')] },
    ['to 53'],
  ],
  ['another service takes a port at one address', { update_ports: [port('log', 53, 5353, HOST)] }, ['to 53']],
  ['a port moves from host mode into the mesh', { update_ports: [port('log', 700, 700)] }, ['to a port in host mode']],
  [
    'a port gets its first task',
    { update_endpoints: [endpointRecord('t4', 'idle', 'ing', '10.0.0.14')] },
    ['to 600, which had no task'],
  ],
  ['a port gets one more task', { update_endpoints: [endpointRecord('t4', 'web', 'ing', '10.0.0.14')] }, []],
  ['a virtual address is removed', { update_services: [serviceRecord('web', 'a', '')] }, ['to the virtual address']],
  [
    'a virtual address is given to another service',
    { remove_services: ['web/a'], update_services: [serviceRecord('log', 'a', '10.0.1.2')] },
    ['to the virtual address'],
  ],
  [
    'the address of a task is given to one of another service',
    { remove_endpoints: ['t2/a'], update_endpoints: [endpointRecord('t4', 'log', 'a', '10.0.1.12')] },
    ['to the virtual address'],
  ],
];
for (const [name, changes, stale] of CASES) {
  test(`stale flows: ${name}`, async (t) => {
    const { networks, forgotten } = await withFlows(t);
    networks.update(changesOf(changes), 'increment');
    assert.deepEqual(await networks.waitUntilApplied(), { err: '' });
    assert.deepEqual(forgotten(), stale);
  });
}

test('stale flows: those that began while the table was missing are removed with its repair', async (t) => {
  const { host, networks, forgotten } = await withFlows(t, {
    earlier: FLOWS['to 53'],
    'to a port': [`${HOST}:514`, `${HOST}:514`],
    'to a virtual address': ['10.0.1.2:7', '10.0.1.2:7'],
  });
  await networks.check();
  assert.deepEqual(forgotten(), []);
  host.table.load('table inet swarm\ndelete table inet swarm');
  await networks.check();
  assert.deepEqual(forgotten(), ['to a port', 'to a virtual address']);
});

/**
 * An attacker with a backup from before the rotation of the root certificate, who issues certificates with the old
 * root. Arguments: the backup, followed by one of these:
 * - `call` and the addresses of managers: prints a line of JSON for each role and address, with the outcome of calls.
 * - `serve` and an address: acts as a manager there until its standard input ends.
 */
import { readFileSync } from 'node:fs';
import { SystemClock } from '../../lib/clock.js';
import { must } from '../../lib/assert.js';
import { SwarmError } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { getClusterRoot } from '../../manager/access/ca/cluster.js';
import { forge } from '../../manager/testing/ca.js';
import { openBackup } from '../../manager/cluster/recovery/backup.js';
import { Control, NodeCa } from '../../proto/load.js';
import { connect, unary } from '../../proto/rpc/client.js';
import { unary as handler } from '../../proto/rpc/handlers.js';
import { LiveIdentity, type Identity } from '../../proto/rpc/identity.js';
import { RpcServer } from '../../proto/rpc/server.js';
import type { NodeRole } from '../../proto/types.js';
import { createNodeCsr, generateKeys } from '../../proto/x509.js';

const [path = '', what, ...addrs] = process.argv.slice(2);
const clock = new SystemClock();
const { cluster, store } = await openBackup(readFileSync(path), { path, clock });

/** Returns the identity of a node in the cluster with that role. */
function made(role: NodeRole): Promise<Identity> {
  const nodes = [...store.view.nodes.values()];
  const { id: nodeId } = must(
    nodes.find(({ spec }) => spec.role === role),
    role,
  );
  const validity = { now: clock.now(), lifetime: 24 * 3_600_000 };
  return forge(getClusterRoot(cluster), { nodeId, clusterId: cluster.id, role }, validity);
}

async function rootAt(addr: string): Promise<string> {
  const client = connect(NodeCa, { addr, trust: 'nobody' });
  const { certificate } = await unary(client, 'GetRootCaCertificate', {});
  client.close();
  return certificate.toString('utf8');
}

/** Returns the error code of a call, or "answered". */
async function outcome(call: Promise<unknown>): Promise<string> {
  return call.then(
    () => 'answered',
    (error: unknown) => (error instanceof SwarmError ? error.code : String(error)),
  );
}

async function callAll(): Promise<void> {
  const csr = Buffer.from(await createNodeCsr(await generateKeys()));
  for (const addr of addrs) {
    const rootPem = await rootAt(addr);
    for (const role of ['manager', 'worker'] as const) {
      const target = { addr, identity: new LiveIdentity({ ...(await made(role)), rootPem }) };
      const [control, ca] = [connect(Control, target), connect(NodeCa, target)];
      const asked = await outcome(unary(control, 'GetCluster', {}));
      const renewed = await outcome(unary(ca, 'IssueNodeCertificate', { csr }));
      console.log(JSON.stringify({ addr, role, asked, renewed }));
      control.close();
      ca.close();
    }
  }
}

async function serve(addr: string): Promise<void> {
  const server = new RpcServer({ clock, log: silentLog });
  server.addService(NodeCa.service, {
    GetRootCaCertificate: handler(() => ({ certificate: cluster.root_ca.certificate })),
    IssueNodeCertificate: handler(() => ({})),
  });
  await server.listenTls(addr, new LiveIdentity(await made('manager')));
  console.log('listening');
  process.stdin.resume().once('end', () => void server.close({ graceMs: 0 }));
}

await (what === 'serve' ? serve(must(addrs[0], 'an address')) : callAll());

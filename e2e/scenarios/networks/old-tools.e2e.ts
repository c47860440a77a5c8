// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { toCommandBatches } from '../../../agent/network/batches.js';
import { FALLBACK_TABLE_SCRIPT } from '../../../host/network/fallback-table.js';
import { entryKey } from '../../../agent/network/kernel-entries.js';
import { buildResetsScript, TICKLE_FLAGS } from '../../../host/network/resets-table.js';
import { buildTableScript } from '../../../host/network/table.js';
import { Lab } from '../../lab/lab.js';
import { foldersOf, OWN_SOFTWARE } from '../../lab/software.js';
import { available } from '../available.js';

test('networks: the oldest supported nft accepts our tables, also from a saved ruleset', async (t) => {
  const software = { ...OWN_SOFTWARE, tools: 'bullseye' };
  if (!(await available(t, foldersOf(software)))) return;
  const lab = await Lab.up({ name: `tools-${process.pid}`, hosts: 1, owned: true, software });
  t.after(() => lab.down());
  assert.match(await lab.must('h1', ['nft', '--version']), / v0\.9\.8 /);
  const chains = ['n2_10.0.1.2', 'p2_tcp_80', 'a2_127.0.0.1_udp_53', 'N2', 'P2', 'A2', 'from_c9', 'mtu_1338'].map(
    (name) => ({
      key: entryKey.chain(name),
      have: undefined,
      want: '',
    }),
  );
  const sockets = ['10.0.1.2', 'fd00::2'].map((at) => ({
    address: at,
    port: '1',
    peer: at,
    peerPort: '2',
    responder: at,
  }));
  const input = [
    buildTableScript(),
    ...toCommandBatches(chains).nft,
    FALLBACK_TABLE_SCRIPT,
    buildResetsScript(sockets, TICKLE_FLAGS.ack),
    '',
  ].join('\n');
  await lab.must('h1', ['sh', '-c', 'cat | nft -f -'], { input }); // nft reads files and pipes, but not sockets
  await lab.must('h1', ['sh', '-c', 'nft list ruleset >/run/saved && unshare --net nft -f /run/saved']);
  const { stdout } = await lab.exec('h1', ['swarm', 'check']);
  assert.match(stdout, /^nftables +ok[^]*^vxlan +ok/m);
  assert.doesNotMatch(stdout, /without it/);
});

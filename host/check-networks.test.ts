import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../lib/clock.js';
import { checkNetworks } from './check-networks.js';
import { findPackaging } from './distributions.js';
import { runHelper } from './run-program.js';
import { MODPROBE_WITHOUT_MODULES, replayIpWithoutVxlan, replayNftWithout } from './testing/replays.js';
import { createHostView } from './view.js';

const HANGS_MS = 300_000;
const SYSTEM = '/usr/sbin:/usr/bin:/sbin:/bin';
const ROCKY = 'ID="rocky"\nID_LIKE="rhel centos fedora"';
const MODULES = /dnf install kernel-modules-extra-\$\(uname -r\)/;
const runShell = (script: string) => spawnSync('sh', ['-c', script], { env: { PATH: SYSTEM }, encoding: 'utf8' });
const real = (program: string): string => `env PATH=${SYSTEM} ${program}`;
const skip = runShell('unshare --net sh -c "nft list ruleset && tc -V"').status !== 0 && 'needs root, nft and tc';

/** Checks this machine as if it were Rocky Linux with these programs. Returns a line for each subject. */
async function check(t: TestContext, programs: Record<string, string>, { hasBridgeFilter = true } = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-check-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const [name, script] of Object.entries(programs)) writeFileSync(join(folder, name), script, { mode: 0o755 });
  const findings = await checkNetworks({
    ...createHostView(runHelper, '', new SystemClock()),
    packaging: findPackaging(ROCKY, new Set(['dnf'])),
    read: () => (hasBridgeFilter ? '1' : undefined),
    run: (program, args, input = '') =>
      runHelper('/usr/bin/env', [`PATH=${folder}:${SYSTEM}`, program, ...args], input, HANGS_MS),
  });
  const lines = findings.map(
    ({ subject, level, found, fix }) => [subject, `${level}: ${found}${fix ? ` => ${fix}` : ''}`] as const,
  );
  return (subject: string): string => new Map(lines).get(subject) ?? '';
}

test('check of networks: the real rules and devices are tried, and the host gets none of them', { skip }, async (t) => {
  const list = (): string[] =>
    runShell('nft list tables; ip -o link').stdout.match(/swarm\w*|\b(sw|vx|icmp)-\w+/g) ?? [];
  const before = list();
  const found = await check(t, {});
  for (const subject of ['nftables', 'vxlan']) assert.match(found(subject), /^good: the kernel accepts/);
  assert.deepEqual(list(), before);
});

test('check of networks: a kernel without ct timeout passes, and the user learns what is lost', { skip }, async (t) => {
  const found = await check(t, { nft: replayNftWithout('ct timeout', real('nft')) });
  assert.match(found('nftables'), /^good/);
  assert.match(found('nftables: timeouts'), /^limited: .*connections may hang.* => .*CONFIG_NF_CONNTRACK_TIMEOUT$/);
});

test('check of networks: missing modules are found, and no advice repeats the failed command', { skip }, async (t) => {
  const programs = {
    nft: replayNftWithout('fib daddr', real('nft')),
    ip: replayIpWithoutVxlan(real('ip')),
    modprobe: MODPROBE_WITHOUT_MODULES,
  };
  const found = await check(t, programs, { hasBridgeFilter: false });
  assert.match(found('nftables'), /^poor: nft cannot load .*: Error: Could not process rule: No such file/);
  assert.match(found('vxlan'), /^poor: .*Unknown device type/);
  for (const subject of ['nftables', 'vxlan', 'br_netfilter']) {
    assert.match(found(subject), MODULES);
    assert.doesNotMatch(found(subject), /modprobe/);
  }
  assert.equal(found('tc'), '', 'it fails for the same reason');
});

test("check of networks: a missing tc is named with the distribution's package", { skip }, async (t) => {
  const found = await check(t, { tc: '#!/bin/sh\nexit 127' });
  assert.match(found('tc'), /^limited: .*large requests may hang.* => dnf install iproute-tc$/);
});

test('check of networks: without root, it says what it could not try', async (t) => {
  const unshare = '#!/bin/sh\necho "unshare: unshare failed: Operation not permitted" >&2; exit 1';
  const found = await check(t, { unshare });
  assert.match(found('nftables'), /^unknown: cannot try the rules of overlay networks: run "swarm check" as root/);
  assert.match(found('vxlan'), /^unknown: cannot try the devices of overlay networks: run "swarm check" as root/);
});

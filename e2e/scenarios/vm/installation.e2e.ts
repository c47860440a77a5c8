// Tier: promises
// Runs: alone
/** Installs swarm-ts on a stock Debian 13 with its own kernel, and runs a site with it. operation.e2e.ts goes on. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { packageWith } from '../../lab/packages.js';
import { until } from '../../lab/run.js';
import { parseFacts, PRINT_FACTS } from '../../vm/daemon-facts.js';
import { listUnexplainedDifferences } from '../../vm/differences.js';
import { startMachines } from '../../vm/installation.js';
import { Journal, matchDaemonWarnings } from '../../vm/journal.js';
import { installByReadme } from '../../vm/readme.js';
import { Shop } from '../../vm/shop.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

test('installation: on a real kernel, under systemd, a site runs within its limits', async (t) => {
  const installation = await available(t, startMachines(t, 1, packageWith()));
  if (!installation) return;
  const { user } = installation;
  const machine = installation.machines[0]!;
  const [shop, journal, chapter] = [new Shop(user), await Journal.open(machine), chapters(t)];
  const readDaemonPid = () => machine.run('systemctl show --property MainPID --value swarmd');

  await chapter("the README's commands lead to a site, which has project files and starts by a config", () =>
    installByReadme(user, shop),
  );

  await chapter('a task has its limits, and stats and status show its memory and an OOM kill', async () => {
    const script = 'cd /sys/fs/cgroup; cat memory.max cpu.max pids.max; exec 2>&-; tail /dev/zero; echo $?';
    assert.equal(await shop.swarm(`exec shop_web sh -c '${script}'`), '33554432\n50000 100000\n50\n137\n');
    assert.match(await shop.swarm('stats --no-stream'), /shop_web\.1 +h1 .* [1-9][\d.]*[KM]iB \/ 32MiB/);
    const isReported = async () => /1 OOM kill in shop_web\.1/.test(await shop.swarm('status || :'));
    await until('status reports the OOM kill', isReported);
    await journal.collect(/^kernel: Memory cgroup out of memory: Killed process \d+ \(tail\)/);
  });

  await chapter('swarmd outlives an OOM kill of its child, and the journal has its warning as one', async () => {
    const [pid, child] = [await readDaemonPid(), await machine.run('pgrep -fx "nft monitor rules"')];
    await machine.run(`echo 1000 >/proc/${child.trim()}/oom_score_adj; echo f >/proc/sysrq-trigger`);
    await until('it has a new child', async () => {
      return !['', child].includes(await machine.run('pgrep -fx "nft monitor rules" || :'));
    });
    assert.equal(await readDaemonPid(), pid);
    const lostChild = matchDaemonWarnings('cannot watch the firewall');
    const warnings = await journal.collect(/^kernel: Out of memory: Killed process \d+ \(nft\)/, lostChild);
    assert.ok(warnings.some((warning) => lostChild.test(warning)));
  });

  await t.test('a lab host differs from it only for listed reasons', async (inner) => {
    const installed = parseFacts(await machine.run(PRINT_FACTS));
    assert.deepEqual(
      ['Node.js', 'OOM score', 'mount flags of /run', 'cgroup file system'].map((name) => installed.get(name)),
      ['v26', '-500', 'nosuid,nodev,noexec', 'cgroup2fs'],
    );
    const { lab } = await Cluster.up(inner, 1);
    const simulated = parseFacts(await lab.must('h1', ['bash', '-ec', PRINT_FACTS]));
    assert.notEqual(simulated.get('OOM score'), '0');
    assert.deepEqual(listUnexplainedDifferences(installed, simulated), []);
  });

  await t.test('the journal has no unexpected warning', () => assert.deepEqual(journal.unexpected, []));
});

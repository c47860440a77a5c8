// Tier: rest
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { BARE_PATH, makeBare } from '../../lab/bare.js';
import { Lab } from '../../lab/lab.js';
import { nodeArchiveOf, nodeOf } from '../../lab/node-release.js';
import { nextPackage, ownBuild, releaseInto } from '../../lab/packages.js';
import { asSoonAs, must, until, type Result } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { hostDir } from '../../lab/state.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

/** h1 has a Node.js that is too old, h2 one that fits, and the laptop none. */
const LAPTOP = 'h3';
const NODE = process.versions.node;
const VERSIONS_DIR = '/usr/local/lib/swarm-ts';
const TOO_OLD = '#!/bin/sh\n[ "$1" = --version ] && echo v18.20.4\n';
/** Enough for a busy machine. */
const UPGRADE = ['upgrade', '--yes', '--timeout', '5m', '/run/p.tgz'];

test('own runtime: the archive of a release installs and upgrades hosts, with their Node.js', async (t) => {
  const build = await ownBuild();
  const lab = await Lab.up({ name: `own-runtime-${process.pid}`, hosts: 3, owned: true });
  t.after(() => lab.down());
  const ssh = await LabSsh.of(lab);
  const sh = async (host: string, script: string, input?: string | Buffer): Promise<string> =>
    (await lab.must(host, ['env', `PATH=${BARE_PATH}`, 'sh', '-ec', script], { input })).trim();
  for (const host of ['h1', 'h2', LAPTOP]) await makeBare(lab, host);
  for (const host of ['h1', LAPTOP])
    await sh(host, 'rm -f /usr/bin/node /usr/local/bin/node /usr/bin/npm /usr/local/bin/npm');
  await sh('h1', 'cat >/usr/bin/node; chmod +x /usr/bin/node', TOO_OLD);
  for (const host of ['h1', 'h2']) await ssh.serve(host, { path: BARE_PATH });
  const env = await ssh.client(LAPTOP);

  const name = await releaseInto(hostDir(lab.name, LAPTOP));
  await sh(LAPTOP, `mkdir '/var/lib/my tools' && tar -xf /run/lab/${name} -C '/var/lib/my tools'`);
  await sh(LAPTOP, 'ln -s /var/lib/my*/swarm-ts-*/bin/swarm /usr/local/bin/; ! command -v node');
  const swarm = (args: readonly string[], SWARM_NODEJS = ''): Promise<Result> =>
    lab.exec(LAPTOP, ['env', `PATH=${BARE_PATH}`, 'swarm', '-H', 'ssh://root@h1', ...args], {
      env: { ...env, SWARM_NODEJS },
      input: '',
    });
  const succeeds = async (command: Promise<Result>): Promise<string> => {
    const { code, stdout, stderr } = await command;
    assert.equal(code, 0, stderr);
    return stdout;
  };
  /** Asks the kernel which program the daemon is, and that program for its version. */
  const daemonOf = (host: string): Promise<string> =>
    sh(host, `exe=/proc/$(pgrep -f 'node/main[.]js --state-dir')/exe; echo "$(readlink $exe) $($exe --version)"`);
  const ours = (version: string, node: string): string => `${VERSIONS_DIR}/${version}/runtime/bin/node v${node}`;
  const chapter = chapters(t);

  await chapter('an upload that breaks installs nothing, and the next run installs all', async () => {
    await sh(LAPTOP, 'tc qdisc add dev eth0 root tbf rate 8mbit burst 256k latency 100ms');
    let early: Result | undefined;
    const first = swarm(['init', '--yes']).then((result) => (early = result));
    await asSoonAs('the upload has begun', async () => {
      assert.ifError(early?.stderr);
      return (await sh('h1', `find ${VERSIONS_DIR} -name 'draft.*' -size +1 || true`)) !== '';
    });
    await sh(
      LAPTOP,
      `kill -9 $(ss -Htnp 'dport = :22' | sed -n 's/.*pid=\\([0-9]*\\).*/\\1/p'); tc qdisc del dev eth0 root`,
    );
    assert.match((await first).stderr, /connection to ssh:\/\/root@h1/);
    await until('the host has removed the part', async () => (await sh('h1', `find ${VERSIONS_DIR} -type f`)) === '');

    await succeeds(swarm(['init', '--yes']));
    assert.equal(await daemonOf('h1'), ours(build, NODE));
    assert.match(await sh('h1', 'swarm node ls'), /h1 .*Leader/);
  });
  const cluster = await Cluster.open(t, lab.name);
  await cluster.waitLongForNodes();
  await succeeds(swarm(['node', 'add', '--yes', 'ssh://root@h2']));
  await succeeds(
    swarm(['service', 'create', '--name', 'web', '--mode', 'global', '--no-resolve-image', 'busybox', 'sleep', '1d']),
  );
  const containers = () => Promise.all(['h1', 'h2'].map((host) => cluster.containers(host)));
  const [atFirst, ofH2] = [await containers(), await daemonOf('h2')];
  const other = join(await nodeOf(NODE.startsWith('26.14.') ? '26.15' : '26.14'), 'node');
  const otherVersion = (await must([other, '-p', 'process.versions.node'])).trim();
  const archive = `/run/lab/${await nodeArchiveOf(other, otherVersion, hostDir(lab.name, LAPTOP))}`;

  await chapter('a version whose daemon ends goes back with its Node.js', async () => {
    const next = await nextPackage('throw new Error(`broken in ${process.execPath}`);');
    await sh(LAPTOP, 'cat >/run/p.tgz', next.archive);
    const { stderr } = await swarm(UPGRADE, archive);
    assert.match(stderr, /It is back on .*, and healthy/);
    assert.ok(stderr.includes(`broken in ${VERSIONS_DIR}/${next.build}/runtime/bin/node`), stderr);
    assert.equal(await daemonOf('h1'), ours(build, NODE));
  });
  await chapter('an upgrade replaces our Node.js, and none of a host', async () => {
    const next = await nextPackage();
    await sh(LAPTOP, 'cat >/run/p.tgz', next.archive);
    assert.match(
      await succeeds(swarm(UPGRADE, archive)),
      new RegExp(`^h1 gets Node.js ${otherVersion} [^]*All nodes run`, 'm'),
    );
    assert.equal(await daemonOf('h1'), ours(next.build, otherVersion));
    assert.ok((await sh('h1', 'swarm --version')).includes(next.build));
    assert.equal(await sh('h1', 'cat /usr/bin/node'), TOO_OLD.trim());
    assert.equal(await daemonOf('h2'), ofH2);
    assert.equal(await sh('h2', `find ${VERSIONS_DIR} -name node -type f`), '');
    assert.deepEqual(await containers(), atFirst);
  });
});

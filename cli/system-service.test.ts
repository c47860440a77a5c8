import assert from 'node:assert/strict';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import test, { afterEach, beforeEach, type TestContext } from 'node:test';
import type { Millis } from '../lib/clock.js';
import type { Io } from './app.js';
import { ensureDaemon, type DaemonStartOptions } from './daemon.js';
import { findUnitBySocket, renderUnitFile } from './system-service.js';
import { FakeSwarm } from './testing/fake-swarm.js';
import { HurriedClock } from './testing/hurried-clock.js';

let fake: FakeSwarm;
let units: string;
beforeEach(async () => {
  fake = await FakeSwarm.start();
  units = join(fake.dir, 'units');
  await mkdir(units);
});
afterEach(() => fake.stop());

/** Runs `ensureDaemon` on a host whose systemd starts `daemon` in `startTime`. Returns the commands that were run. */
async function ensureOn(
  options: Partial<DaemonStartOptions>,
  daemon: () => void,
  /** How often the daemon ends between two questions. */
  restarts = 0,
  startTime: Millis = 0,
): Promise<string[]> {
  const ran: string[] = [];
  const runHelper: Io['runHelper'] = (program, args, _, timeout = 30_000) => {
    ran.push([program, ...args].join(' '));
    if (args[0] === 'restart') {
      if (startTime > timeout) return Promise.resolve({ code: undefined, output: 'too late' });
      daemon();
    }
    const output = { show: `${restarts * ran.length}\n`, '--unit': 'the disk is full\n' }[args[0] ?? ''] ?? '';
    return Promise.resolve({ code: 0, output });
  };
  const io = fake.io({ runHelper, unitFolder: units, swarmd: ['/usr/bin/node', '--flag=32', '/opt/100% $x/main.js'] });
  const usual = { host: 'unix:///nowhere/x.sock', stateDir: '/var/lib/swarm', allow: [], service: true };
  await ensureDaemon(io, { ...usual, ...options });
  return ran;
}

function listener(t: TestContext): { host: string; listen: () => void } {
  const socket = join(fake.dir, 'new.sock');
  const server = createServer((connection) => connection.destroy());
  t.after(() => server.close());
  return { host: `unix://${socket}`, listen: () => void server.listen(socket) };
}

test('service: swarmd becomes a unit that starts with the host and has its flags, and the command waits for it', async (t) => {
  const { host, listen } = listener(t);
  const ran = await ensureOn({ host, stateDir: '/srv/my-swarm', allow: ['gpus'] }, listen);
  const [file = ''] = await readdir(units);
  assert.equal(file, 'swarmd-srv-my\\x2dswarm.service');
  const text = await readFile(join(units, file), 'utf8');
  const flags = `--state-dir /srv/my-swarm --host ${host} --allow gpus`;
  assert.ok(
    text.includes(`\nExecStart=/usr/bin/env /usr/bin/node --flag=32 "/opt/100%% $$x/main.js" ${flags}\n`),
    text,
  );
  assert.ok(text.includes('\nRequiresMountsFor=/srv/my-swarm\nStartLimitIntervalSec=0\n'), text);
  const name = file.replace('.service', '');
  assert.deepEqual(ran.slice(0, 3), [
    'systemctl daemon-reload',
    `systemctl enable --quiet ${name}`,
    `systemctl restart ${name}`,
  ]);
});

test('service: a unit that ends at once is removed, and its last log lines are shown', async () => {
  const start = () => ensureOn({}, () => undefined, 3);
  await assert.rejects(start, /swarmd did not start: it ends as soon as it is started.*journalctl.*\n.*disk is full/);
  assert.deepEqual(await readdir(units), []);
});

test('service: while the daemon starts, systemd is asked once a second, and earlier restarts do not count', async (t) => {
  const { host, listen } = listener(t);
  const clock = new HurriedClock();
  const askedAt: Millis[] = [];
  const runHelper: Io['runHelper'] = (_, [verb]) => {
    if (verb === 'show' && askedAt.push(clock.monotonic()) === 3) listen();
    return Promise.resolve({ code: 0, output: '4\n' });
  };
  const options = { host, stateDir: '/var/lib/swarm', allow: [], service: true };
  await ensureDaemon(fake.io({ clock, runHelper, unitFolder: units }), options);
  assert.deepEqual(askedAt, [1_000, 2_000, 3_000]);
});

test('service: systemd may take minutes to start the unit, for example until the network is up', async (t) => {
  const { host, listen } = listener(t);
  const slow = 200_000;
  await ensureOn({ host }, listen, 0, slow);
  assert.equal((await readdir(units)).length, 1);
});

test('service: a unit that systemd does not start in time is removed, so that it does not start later', async () => {
  const start = () => ensureOn({}, () => undefined, 0, Infinity);
  await assert.rejects(start, /"systemctl restart swarmd" failed: too late\. Last lines .*\n.*disk is full/);
  assert.deepEqual(await readdir(units), []);
});

test('service: a unit that the user wrote is started as it is', async (t) => {
  const path = join(units, 'swarmd.service');
  await writeFile(path, '[Service]\nExecStart=/opt/mine\n');
  const { host, listen } = listener(t);
  await ensureOn({ host }, listen);
  assert.equal(await readFile(path, 'utf8'), '[Service]\nExecStart=/opt/mine\n');
});

test('service: leave says what stays, and how to remove it', async () => {
  const path = join(units, 'swarmd.service');
  await writeFile(path, renderUnitFile(['node', 'main.js', '--host', fake.host, '--state-dir', '/x']));
  const { err } = await fake.swarm(['leave', '--force'], { unitFolder: units });
  assert.ok(err.includes(`systemctl disable --now swarmd && rm ${path}`), err);
  assert.doesNotMatch((await fake.swarm(['leave', '--force'])).err, /systemctl/);
});

test('service: restart starts the installed version, with the flags of the old one', async () => {
  const path = join(units, 'swarmd.service');
  const flags = `--state-dir "/x y" --host ${fake.host} --allow gpus`;
  await writeFile(
    path,
    renderUnitFile([]).replace(
      /ExecStart=.*\nSyslogIdentifier=.*/,
      `ExecStart=/old/node --flag /old/node/main.js ${flags}`,
    ),
  );
  const ran: string[] = [];
  const runHelper = (_: string, args: readonly string[]) => {
    ran.push(args.join(' '));
    return Promise.resolve({ code: 0, output: '' });
  };
  const swarmd = ['/new/node', '--flag=32', '/new/$x/node/main.js'] as const;
  const on = { unitFolder: units, runHelper, swarmd };
  assert.match((await fake.swarm(['check'], { ...on, version: '1.2.5' })).out, /1\.2\.5 is .*: swarm restart-daemon/);
  assert.equal((await fake.swarm(['restart-daemon'], on)).out, 'swarmd 1.2.4 runs.\n');
  const text = await readFile(path, 'utf8');
  assert.ok(
    text.includes(
      `\nSyslogIdentifier=node\nExecStart=/usr/bin/env /new/node --flag=32 /new/$$x/node/main.js ${flags}\n`,
    ),
    text,
  );
  assert.deepEqual(ran, ['daemon-reload', 'restart swarmd']);

  await fake.swarm(['restart-daemon', '--api', ':1', '--api-name', 'swarm.example.com'], on);
  await fake.swarm(['restart-daemon', '--api', ':2376'], on);
  assert.ok((await readFile(path, 'utf8')).includes(`main.js --api :2376 --api-name swarm.example.com ${flags}\n`));

  await writeFile(path, text.replace(/^ExecStart=.*$/m, `ExecStart=/my/wrapper --host ${fake.host}`));
  await fake.swarm(['restart-daemon'], on);
  assert.match(await readFile(path, 'utf8'), /^ExecStart=\/my\/wrapper --host/m);
  await writeFile(path, '[Service]\nExecStart=/opt/mine\n');
  assert.match(
    (await fake.swarm(['restart-daemon'], on)).err,
    /did not install a service .* restart your own service, or start swarmd/,
  );
});

test('service: no character in a flag begins another line of the unit, or has a meaning for systemd', () => {
  const dir = '/srv/50% "$a" \\b/c\nExecStartPre=/bin/false\r';
  const lines = renderUnitFile(['/opt/$x=1/node', '--state-dir', dir, '--engine', ';', '--api', "\x7f\x9b'"]).split(
    /[\r\n]/,
  );
  assert.equal(lines.length, renderUnitFile(['node', '--state-dir', '/x']).split('\n').length);
  assert.deepEqual(
    lines.filter((line) => /^(Exec|Requires)/.test(line)),
    [
      String.raw`RequiresMountsFor="/srv/50%% \"$a\" \\b"`,
      String.raw`ExecStart=/opt/$x=1/node --state-dir "/srv/50%% \"$$a\" \\b/c\x0aExecStartPre=/bin/false\x0d" --engine ";" --api "\x7f\xc2\x9b'"`,
    ],
  );
});

test('service: a unit is found only by the whole value of its --host', async () => {
  const command = ['node', '--state-dir', '/x --host unix:///b.sock y', '--host', 'unix:///a $.sock2'];
  await writeFile(join(units, 'swarmd.service'), renderUnitFile(command));
  const found = ['unix:///a $.sock2', 'unix:///a $.sock', 'unix:///b.sock'].map(
    (host) => findUnitBySocket(units, host)?.name,
  );
  assert.deepEqual(found, ['swarmd', undefined, undefined]);
});

test('service: a shell keeps the backslashes in the name of a unit', async () => {
  const path = join(units, 'swarmd-my\\x2dswarm.service');
  await writeFile(path, renderUnitFile(['node', '--host', fake.host]));
  const { err } = await fake.swarm(['leave', '--force'], { unitFolder: units });
  assert.ok(err.includes(`systemctl disable --now 'swarmd-my\\x2dswarm' && rm '${path}'`), err);
});

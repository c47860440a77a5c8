// Tier: rest
/** The script against Debian's Redis, which listens only on a socket in the test's folder. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { unpacked } from '../../e2e/images/debian.js';
import { libraryFolders } from '../../e2e/images/programs.js';
import { until } from '../../e2e/lab/run.js';
import { available } from '../../e2e/scenarios/available.js';
import { buildSaveScript } from './redis-save.js';

const PASSWORD = 'two $words';
const SERVER = 'redis-server --port 0 --unixsocket redis.sock';
const DIRECT = SERVER.split(' ');
const inShell = (options: string): string[] => ['sh', '-c', `exec ${SERVER} ${options}`];

const CASES: { name: string; argv: string[]; env?: Record<string, string>; isOpen?: true; code?: number }[] = [
  { name: 'no password', argv: DIRECT, isOpen: true },
  { name: 'a password as an argument', argv: [...DIRECT, '--requirepass', PASSWORD] },
  { name: 'a quoted password in a script', argv: inShell(`--requirepass '${PASSWORD}' --maxmemory 9mb`) },
  { name: 'a password in a variable', argv: inShell('--requirepass "${KEY:?}"'), env: { KEY: PASSWORD } },
  { name: 'a password in a file', argv: inShell('--requirepass "$(cat ./password)"') },
  { name: 'a configuration file', argv: ['redis-server', 'redis.conf'] },
  { name: 'an unknown password', argv: inShell('--requirepass "$(head -n 1 password)"'), code: 11 },
  { name: 'no saves by its configuration file', argv: ['redis-server', 'cache.conf'], isOpen: true, code: 14 },
  {
    name: 'no saves, and no CONFIG',
    argv: ['redis-server', 'cache.conf', '--rename-command', 'CONFIG', 'other'],
    isOpen: true,
    code: 14,
  },
  { name: 'no CONFIG', argv: [...DIRECT, '--rename-command', 'CONFIG', 'other'], isOpen: true },
  { name: 'no BGSAVE', argv: [...DIRECT, '--rename-command', 'BGSAVE', 'other'], isOpen: true, code: 12 },
];

for (const { name, argv, env: ownEnv, isOpen, code = 0 } of CASES)
  test(`the save of Redis: ${name}`, async (t) => {
    const root = await available(t, unpacked(['redis-tools']));
    if (!root) return;
    const cwd = mkdtempSync(join(tmpdir(), 'redis-'));
    symlinkSync(join(root, 'usr/bin/redis-check-rdb'), join(cwd, 'redis-server'));
    symlinkSync(join(root, 'usr/bin/redis-cli'), join(cwd, 'redis-cli'));
    writeFileSync(join(cwd, 'password'), PASSWORD);
    writeFileSync(join(cwd, 'redis.conf'), `port 0\nunixsocket redis.sock\nrequirepass "${PASSWORD}"`);
    writeFileSync(join(cwd, 'cache.conf'), 'port 0\nunixsocket redis.sock\nsave ""');
    const env = { PATH: `${cwd}:/usr/bin:/bin`, LD_LIBRARY_PATH: libraryFolders(root).join(':'), ...ownEnv };
    const server = spawn(argv[0]!, argv.slice(1), { cwd, env, stdio: 'ignore' });
    t.after(async () => {
      server.kill('SIGKILL');
      await once(server, 'exit');
      rmSync(cwd, { recursive: true });
    });
    const set = ['-s', 'redis.sock', ...(isOpen ? [] : ['-a', PASSWORD]), 'SET', 'confirmed', '1'];
    await until('Redis has the key', () => String(spawnSync('redis-cli', set, { cwd, env }).stdout) === 'OK\n');

    const save = () => spawnSync('sh', ['-s'], { cwd, env, input: buildSaveScript(argv, []) }).status;
    const dump = join(cwd, 'dump.rdb');
    assert.deepEqual([save(), existsSync(dump)], [code, code === 0]);
    if (code !== 0) return;
    assert.match(readFileSync(dump, 'latin1'), /confirmed/);
    // A save of unchanged data would make each scheduled backup store a new file.
    rmSync(dump);
    assert.deepEqual([save(), existsSync(dump)], [0, false]);
  });

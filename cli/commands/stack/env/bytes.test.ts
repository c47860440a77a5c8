import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import test from 'node:test';
import type { Io } from '../../../app.js';
import { readSecret } from '../../../read-line.js';
import { teamSwarm } from '../../../testing/checkout.js';

const WITH_KEY = {
  'compose.yaml': 'services: {web: {image: "web:1", secrets: [key]}}\nsecrets: {key: {environment: KEY}}',
};
const pipe = (data: string | Buffer): Partial<Io> => ({
  readSecret: (prompt, ...more) => readSecret(prompt, Readable.from([Buffer.from(data)]), new PassThrough(), ...more),
});
/** What Node.js makes of an argument or a variable in Latin-1. */
const LATIN = Buffer.from('gr\xfcn', 'latin1').toString();

const skip = spawnSync('ssh-keygen', ['-?']).error && 'ssh-keygen is not installed';

test('a piped SSH key is still a key in the container', { skip }, async (t) => {
  const { folder, containerOf } = await teamSwarm(t);
  const home = mkdtempSync(join(tmpdir(), 'key-'));
  t.after(() => rmSync(home, { recursive: true }));
  const [made, arrived] = [join(home, 'made'), join(home, 'arrived')];
  spawnSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', '', '-f', made]);
  await folder({}, pipe(readFileSync(made)))('env set shop KEY');
  await folder(WITH_KEY)('deploy shop');
  writeFileSync(arrived, containerOf('shop_web').files.join(), { mode: 0o600 });
  const { stdout, stderr } = spawnSync('ssh-keygen', ['-y', '-f', arrived], { encoding: 'utf8' });
  assert.equal(stdout.trim(), readFileSync(`${made}.pub`, 'utf8').trim(), stderr);
});

test('only a single piped line loses what echo and editors add', async (t) => {
  const { folder, containerOf } = await teamSwarm(t);
  await folder({})('env set shop KEY=first');
  await folder(WITH_KEY)('deploy shop');
  const whole = ['a\r\nb\r\n', '\ufeffa\nb\n', 'a\nb', 'a\n\n', ' \ufffd ü\t'].map((text) => [text, text]);
  for (const [input = '', value] of [['pw\n', 'pw'], ['\ufeffpw2\r\n', 'pw2'], ...whole]) {
    await folder({}, pipe(input))('env set shop KEY');
    assert.deepEqual(containerOf('shop_web').files, [value]);
  }
});

test('input that is not UTF-8 is refused on every path', async (t) => {
  const { folder, containerOf, env } = await teamSwarm(t);
  await folder({})('env set shop KEY=first');
  await folder(WITH_KEY)('deploy shop');
  for (const data of [Buffer.from('gr\xfcn\n', 'latin1'), Buffer.from('\ufeffpw\r\n', 'utf16le')])
    assert.match(await folder({}, pipe(data))('env set shop KEY', 1), /not valid UTF-8/);
  assert.match(await folder({}, pipe('a\0b'))('env set shop KEY', 1), /NUL/);
  assert.match(await folder({})(`env set shop KEY=${LATIN}`, 1), /KEY .*not valid UTF-8/);
  const shell = { env: { ...env, WORD: LATIN } };
  assert.match(await folder({ '.env': 'NEW=$WORD' }, shell)('env import shop', 1), /WORD .*not valid UTF-8/);
  assert.deepEqual(containerOf('shop_web').files, ['first']);

  const blog = (keys: string, more = {}) =>
    folder({ 'compose.yaml': `services: {web: {image: "web:1", ${keys}}}`, ...more }, shell);
  for (const deploy of [
    blog('environment: [WORD]'),
    blog('command: "run ${WORD}"'),
    blog('command: "run ${A}"', { '.env': 'A=$WORD' }),
    blog('env_file: web.env', { 'web.env': 'WORD' }),
    blog('env_file: [{path: web.env}]', { 'web.env': 'WORD' }),
  ])
    assert.match(await deploy('deploy blog', 1), /WORD .*not valid UTF-8/);
  await blog('command: run')('plan blog');
});

test('variables that multiply are refused with the limit, wherever they expand', async (t) => {
  const { folder } = await teamSwarm(t);
  const doubling = (times: number): string =>
    ['A0=xx', ...Array.from({ length: times }, (_, at) => `A${at + 1}=$A${at}$A${at}`)].join('\n');
  const web = (keys: string) => ({ 'compose.yaml': `services: {web: {image: "web:1", ${keys}}}` });
  const LIMIT = /more than 16777216 characters/;
  const cases = [
    { ...web('command: "${A40}"'), '.env': doubling(40) },
    { ...web('env_file: [{path: a.env}]'), 'a.env': doubling(40) },
    { ...web('label_file: a.env'), 'a.env': doubling(40) },
    { ...web('command: "${A1}"'), '.env': `${doubling(19)}\n${'B=$A19\n'.repeat(600)}` },
    { ...web(`command: "${'$A19'.repeat(600)}"`), '.env': doubling(19) },
    { ...web(`command: [${'$A19, '.repeat(600)}]`), '.env': doubling(19) },
  ];
  for (const files of cases) {
    const text = await folder(files)('plan shop', 1);
    assert.match(text, LIMIT);
    assert.ok(text.length < 10_000);
  }
  assert.match(await folder({ '.env': doubling(40) })('env import shop', 1), LIMIT);
  await folder({})(`env set --plain shop BIG=${'x'.repeat(65_536)}`);
  assert.match(await folder(web(`hostname: "${'$BIG'.repeat(9_000)}"`))('plan shop', 1), /16777216 characters/);
});

import assert from 'node:assert/strict';
import test, { afterEach, beforeEach } from 'node:test';
import { swarmError } from '../../lib/errors.js';
import { makeNode, makeNodeDescription } from '../../proto/objects.js';
import { FakeSwarm } from '../testing/fake-swarm.js';

let fake: FakeSwarm;
beforeEach(async () => (fake = await FakeSwarm.start()));
afterEach(() => fake.stop());

/** Clears the screen, and hides what follows (ECMA-48). */
const ESCAPE = '\x1b[2J\x1b[8m\x9b0m';

test('text from nodes and files is escaped for terminals, and unchanged for programs', async () => {
  const description = makeNodeDescription({ hostname: `h${ESCAPE}`, engine: { labels: { a: ESCAPE } } });
  const message = `refused: invalid hostname "${ESCAPE}": text without control characters`;
  fake.nodes.set('n2', makeNode({ id: 'n2', status: { state: 'down', message, reason_code: 'refused' }, description }));
  fake.explains = () => ({ summary: ESCAPE });
  fake.refusesPreview = swarmError('INVALID_SPEC', { problem: ESCAPE });
  const commands = [
    ['node', 'ls'],
    ['node', 'inspect', '--pretty', 'n2'],
    ['node', 'inspect', ESCAPE],
    ['service', 'create', '--name', ESCAPE, 'app'],
    ['stack', 'deploy', '-c', ESCAPE, 'x'],
    ['task', 'why', ESCAPE],
    [ESCAPE],
  ];
  for (const argv of commands) {
    const { out, err } = await fake.swarm(argv);
    assert.match(out + err, /\\x1b\[2J/, argv.join(' '));
    assert.doesNotMatch(out + err, /[^\P{Cc}\n\t]/u, argv.join(' '));
  }
  const { out } = await fake.swarm(['node', 'inspect', 'n2']);
  assert.equal((JSON.parse(out) as { Description: { Hostname: string } }[])[0]?.Description.Hostname, `h${ESCAPE}`);
  assert.ok((await fake.swarm(['node', 'ls', '--format', '{{.Hostname}}'])).out.split('\n').includes(`h${ESCAPE}`));
});

test('node ls warns of nodes that the managers refuse', async () => {
  const why = 'refused: invalid data_path_addr "::": an address at which other nodes reach this one';
  const description = { hostname: 'host-2' };
  fake.nodes.set(
    'n2',
    makeNode({ id: 'n2', status: { state: 'down', message: why, reason_code: 'refused' }, description }),
  );
  assert.equal((await fake.swarm(['node', 'ls'])).err, `Warning: host-2 is ${why}\n`);
  for (const more of [['-q'], ['--format', 'json']]) assert.equal((await fake.swarm(['node', 'ls', ...more])).err, '');
});

test('a line break in a field does not begin another line', async () => {
  const forged = 'x\nForged: yes';
  const status = { state: 'down', message: `refused: ${forged}`, reason_code: 'refused' } as const;
  fake.nodes.set(
    'n2',
    makeNode({ id: 'n2', spec: { labels: { a: forged } }, status, description: { hostname: forged } }),
  );
  await fake.swarm(['service', 'create', '-d', '--name', 'web', '--env', `A=${forged}`, 'app']);
  await fake.swarm(['config', 'create', '--label', `a=${forged}`, 'site', 'f'], {
    readBytes: () => Buffer.from('a\nb'),
  });
  fake.explains = () => ({ summary: forged });
  const io = {
    readFile: () => JSON.stringify({ services: { db: { image: 'x', deploy: { labels: { [forged]: 'a' } } } } }),
  };
  for (const argv of [
    ['node', 'ls'],
    ['node', 'inspect', '--pretty', 'n2'],
    ['service', 'inspect', '--pretty', 'web'],
    ['config', 'inspect', '--pretty', 'site'],
    ['task', 'why', 'web'],
    ['stack', 'plan', '--verbose', '-c', 'a.yml', 'shop'],
  ]) {
    const { out, err } = await fake.swarm(argv, io);
    assert.match(out + err, /Forged/, argv.join(' '));
    assert.doesNotMatch(out + err, /^Forged/m, argv.join(' '));
  }
  assert.match((await fake.swarm(['config', 'inspect', '--pretty', 'site'])).out, /\nData:\na\nb\n$/);
});

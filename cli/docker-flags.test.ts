/**
 * Our commands have every flag of Docker's commands, with its short form, value and description. This file lists the
 * flags that we leave out.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test, { after, before } from 'node:test';
import { rewriteCommandsForDocker } from '../engine/http/docker-commands.js';
import { nouns, swarmVerbs } from './registry.js';
import { FakeSwarm } from './testing/fake-swarm.js';
import { helpFlags, type HelpFlag } from './testing/help-flags.js';

const WINDOWS = 'for containers of Windows, which no node here runs';
const ENGINE = 'for networks of one node alone, which its engine has: ours are of the cluster, as `--scope swarm` says';
/** The reasons why we leave flags out, by command and flag. */
const LEFT_OUT: Readonly<Record<string, string>> = {
  'service create --credential-spec': WINDOWS,
  'service update --credential-spec': WINDOWS,
  'service create --isolation': WINDOWS,
  'service update --isolation': WINDOWS,
  'network create --aux-address':
    'no single address of a network can be set aside: --ip-range leaves a part of the subnet free',
  'network create --config-from': ENGINE,
  'network create --config-only': ENGINE,
  'swarm init --external-ca':
    'a swarm begins with a root of its own; `swarm ca --rotate --external-ca` hands over to another',
  'service logs --details': 'the attributes that log drivers add to a line do not travel with it',
};
/**
 * Flags with our own description, because our default or values differ, or because Docker's text is hard to understand.
 */
const OWN_WORDS = new Set([
  'service create --health-start-period',
  'service create --no-healthcheck',
  'service update --health-start-period',
  'service update --no-healthcheck',
  'node update --label-rm',
  'service logs --raw',
  'service update --image',
  'service update --rollback',
  'service create --with-registry-auth',
  'service update --with-registry-auth',
  'stack deploy --with-registry-auth',
  'swarm init --advertise-addr',
  'swarm join --advertise-addr',
  'swarm ca --ca-cert',
  'swarm ca --ca-key',
  'swarm ca --external-ca',
  'swarm ca --rotate',
  'swarm init --data-path-port',
  'swarm init --task-history-limit',
  'swarm unlock-key --quiet',
  'swarm update --autolock',
  'swarm update --external-ca',
  'swarm update --task-history-limit',
  'stack deploy --detach',
  'network create --driver',
  'network ls --filter',
  'swarm init --dispatcher-heartbeat',
  'swarm update --dispatcher-heartbeat',
  'swarm init --force-new-cluster',
  'service logs --since',
]);
/** Docker explains the forms of --format in a dozen lines for each command. Our commands have one line. */
const hasOwnWords = ({ command, name }: DockerFlag): boolean =>
  OWN_WORDS.has(`${command} ${name}`) || (name === '--format' && !/^(service|node) ps$/.test(command));

type DockerFlag = HelpFlag & { command: string };

const docker: DockerFlag[] = readFileSync(new URL('../../cli/testdata/docker-flags.txt', import.meta.url), 'utf8')
  .split('\n')
  .filter((line) => line !== '' && !line.startsWith('#'))
  .map((line) => {
    const [command = '', name = '', short = '', value = '', says = ''] = line.split('\t');
    const wordsOfNothing = / \(default (?:map)?\[\]\)$/; // how Go prints an empty default
    const texts = { command, name, says: says.replace(wordsOfNothing, '') };
    return { ...texts, short: short === '-' ? '' : short, takesValue: value === 'value' };
  });

let fake: FakeSwarm;
before(async () => {
  fake = await FakeSwarm.start();
});
after(() => fake.stop());

const ours = new Map<string, Promise<HelpFlag[]>>();
function flagsOf(command: string): Promise<HelpFlag[]> {
  const known = ours.get(command);
  if (known) return known;
  const words = command.replace(/^swarm /, '').split(' '); // our program is already called swarm
  const asked = fake.swarm([...words, '--help']).then(({ out }) => helpFlags(out));
  ours.set(command, asked);
  return asked;
}
const isLeftOut = ({ command, name }: DockerFlag): boolean => `${command} ${name}` in LEFT_OUT;

test('every flag of Docker exists, except for the listed ones that we leave out', async () => {
  assert.ok(docker.length > 200, 'the stored list is whole');
  for (const flag of docker) {
    const found = (await flagsOf(flag.command)).find(({ name }) => name === flag.name);
    assert.equal(found !== undefined, !isLeftOut(flag), `${flag.command} ${flag.name}`);
  }
});

test('short forms and values are those of Docker', async () => {
  for (const flag of docker.filter((each) => !isLeftOut(each))) {
    const found = (await flagsOf(flag.command)).find(({ name }) => name === flag.name);
    const { short, takesValue } = flag;
    assert.deepEqual(
      { short: found?.short, takesValue: found?.takesValue },
      { short, takesValue },
      `${flag.command} ${flag.name}`,
    );
  }
});

test('every switch of every command takes true and false, and refuses other words', async () => {
  const commands = [
    ...swarmVerbs.map(({ name }) => [name]),
    ...nouns.flatMap((noun) => noun.verbs.map(({ name }) => [noun.name, name])),
  ];
  for (const words of commands) {
    const { out } = await fake.swarm([...words, '--help']);
    for (const { name, short, takesValue } of helpFlags(out)) {
      if (takesValue || name === '--help') continue;
      const given = [`${name}=true`, `${name}=0`, ...(short === '' ? [] : [`${short}=false`])];
      const required = out.includes('--role <role>') ? ['--role', 'admin'] : [];
      // The unknown flag keeps the command from being carried out.
      const { err } = await fake.swarm([...words, ...required, ...given, '--end']);
      assert.match(err, /unknown option '--end'/, `${words.join(' ')} ${name}`);
      const wrong = await fake.swarm([...words, ...required, `${name}=yes`]);
      assert.match(wrong.err, /^error: invalid argument "yes" for ".*" flag: use true or false\n/, name);
    }
  }
});

test('descriptions are those of Docker', async () => {
  const bare = (says: string): string => says.replace(/ \(default (?!0 = |equal).*?\)$/, '');
  for (const flag of docker.filter((each) => !isLeftOut(each) && !hasOwnWords(each))) {
    const found = (await flagsOf(flag.command)).find(({ name }) => name === flag.name)?.says ?? '';
    // Docker shows defaults for updates too, although an update changes only the named settings.
    const isUpdate = flag.command.endsWith(' update');
    const [wanted, is] = isUpdate ? [bare(flag.says), bare(found)] : [flag.says, found];
    assert.ok(is === wanted || is.startsWith(`${wanted} (`), `${flag.command} ${flag.name}: ${is}`);
  }
});

/** Docker's commands without flags, which the stored list does not contain. */
const FLAGLESS =
  'config rm|network connect|network disconnect|node demote|node promote|secret rm|service rm|swarm unlock'.split('|');

test('messages name our commands as Docker commands if Docker has the command and the flag', async () => {
  const known = new Set([...docker.map(({ command }) => command), ...FLAGLESS]);
  const flags = new Set(docker.map(({ command, name }) => `${command} ${name}`));
  const commands = [
    ...swarmVerbs.map(({ name }) => `swarm ${name}`),
    ...nouns.flatMap((noun) => noun.verbs.map(({ name }) => `${noun.name} ${name}`)),
  ];
  for (const command of commands) {
    const typed = `swarm ${command.replace(/^swarm /, '')}`;
    const expected = known.has(command) ? `docker ${command}` : typed;
    assert.equal(rewriteCommandsForDocker(`use "${typed}"`), `use "${expected}"`);
    for (const { name } of known.has(command) ? await flagsOf(command) : []) {
      if (name === '--help') continue;
      const first = flags.has(`${command} ${name}`) ? expected : typed;
      assert.equal(rewriteCommandsForDocker(`use "${typed} ${name} x"`), `use "${first} ${name} x"`);
    }
  }
});

import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { getErrorMessage } from '../../../lib/errors.js';
import { App } from '../../app.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';
import { noTerminal } from '../../testing/no-terminal.js';
import { FIREWALLS } from './firewalls.js';
import type { PreparationPlan, PreparationStep } from './plan.js';
import { prepareHosts, type PreparationJob } from './prepare.js';

const fake = await FakeSwarm.start();
after(() => fake.stop());

const START: PreparationStep[] = [{ kind: 'start' }];
const OPEN = FIREWALLS.slice(0, 1).map((firewall): PreparationStep => ({ kind: 'open', firewall, rules: [] }));

/** The scripts of a host named "broken" fail. Without `typed`, there is no terminal. */
async function run(plans: Record<string, Partial<PreparationPlan>>, { yes = false, typed = '' } = {}) {
  const done: string[] = [];
  let said = '';
  const jobs = Object.entries(plans).map(([name, plan]): PreparationJob => {
    const note = (what: string) => Promise.resolve(void done.push(`${what} ${name}`));
    const result = { code: name === 'broken' ? 1 : 0, stdout: 'its words', stderr: '' };
    const host = { name, shell: { run: () => note('step').then(() => result) } };
    return { host, distribution: 'Debian', steps: [], obstacles: [], install: () => note('install'), ...plan };
  });
  const io = fake.io({
    err: (text) => void (said += text.toString()),
    terminal: async () => ({ ...(await noTerminal()), isInputTty: typed !== '' }),
    readLine: () => Promise.resolve(typed || 'y'),
  });
  const error = await prepareHosts(Object.assign(new App(io), { assumesYes: yes }), jobs).then(
    () => '',
    getErrorMessage,
  );
  return { done, said, error };
}

test('no host changes if one has an obstacle, or needs a step that nobody has agreed to', async () => {
  const hindered = await run({ a: { steps: START }, b: { obstacles: ['It is old.'] } }, { yes: true });
  assert.deepEqual([hindered.done, hindered.error], [[], 'b cannot be a node yet. Nothing was changed.\nIt is old.']);
  for (const typed of ['', 'n']) {
    const { done, error } = await run({ a: {}, b: { steps: START } }, { typed });
    assert.deepEqual(done, []);
    assert.match(error, /^b cannot be a node yet.*\n.*--yes/);
  }
});

test('a script without --yes goes on without the optional steps', async () => {
  const { done, said, error } = await run({ a: { steps: OPEN } });
  assert.deepEqual([done, error], [['install a'], '']);
  assert.match(said, /Open in ufw.*\nWarning: going on without/);
});

test('hosts are prepared side by side, and one that fails stops no other', async () => {
  const { done, error } = await run({ a: { steps: START }, broken: { steps: START } }, { typed: 'y' });
  assert.deepEqual(done, ['step a', 'step broken', 'install a']);
  assert.match(error, /run this command again.*\non broken: Docker Engine does not start:\nits words$/);
});

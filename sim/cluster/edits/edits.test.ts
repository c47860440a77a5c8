// Tier: promises
/** `SWARM_SEED` is the first seed, and `SWARM_RUNS` the number of seeds. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { Dice } from '../../dice.js';
import { anyEdit, removals, type Edit } from './keys.js';
import { SHOP } from './shop.js';
import { Story, type Outcome } from './story.js';

const FIRST = Number(process.env['SWARM_SEED'] ?? 1);
const SEEDS = Number(process.env['SWARM_RUNS'] ?? 4);
const DEPLOYS = 8;

function attempt(story: Story, edit: Edit, keeps: boolean): Promise<Outcome> {
  const what = `${edit.path}: ${edit.value === undefined ? 'removed' : JSON.stringify(edit.value)}`;
  const before = JSON.stringify(story.file);
  return story.try(edit, keeps).catch((cause: unknown) => {
    throw new Error(`${what}\n${String(cause)}\nin ${before}`, { cause });
  });
}

test('edits: each key of the first file can be removed', async () => {
  const story = await Story.begin(FIRST);
  const deployed: string[] = [];
  for (const edit of removals(SHOP)) if ((await attempt(story, edit, false)) === 'deployed') deployed.push(edit.path);
  assert.ok(deployed.includes('services.web.ports'), deployed.join());
});

for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
  test(`edits: ${DEPLOYS} random edits give what their files give alone, with seed ${seed}`, async () => {
    const dice = new Dice(seed);
    const story = await Story.begin(seed);
    for (let deploys = 0, tries = 0; deploys < DEPLOYS; tries++) {
      assert.ok(tries < 100 * DEPLOYS, 'hardly any edit can be deployed');
      if ((await attempt(story, anyEdit(story.file, dice), true)) === 'deployed') deploys++;
    }
  });
}

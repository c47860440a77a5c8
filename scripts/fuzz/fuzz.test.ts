// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { checkInput, generateInput } from './inputs.js';
import { loadTarget, TARGET_NAMES } from './targets.js';

const SEED = 1;
const INPUTS = 400;

for (const name of TARGET_NAMES) {
  test(`fuzz: ${name} passes the first ${INPUTS} inputs of \`npm run fuzz -- ${name} --seed ${SEED}\``, async () => {
    const target = await loadTarget(name);
    assert.deepEqual((await generateInput(target, SEED, 0)).input, (await generateInput(target, SEED, 0)).input);
    for (let index = 0; index < INPUTS; index++) await checkInput(target, SEED, index);
  });
}

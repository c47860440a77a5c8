import assert from 'node:assert/strict';
import test from 'node:test';
import { DESCRIBED_AT, divideFlags, type FlagHelp } from './shared-flags.js';

const flag = (usage: string, meaning: string): FlagHelp => ({ name: usage, usage, meaning, heading: '' });

test('shared flags: a flag keeps its row if its value, its meaning or its default differs', () => {
  const described = [
    flag('--a', 'A'),
    flag('--b', 'B (default 1)'),
    flag('--c', 'C (default 1)'),
    flag('--d', 'D'),
    flag('--e', 'E'),
  ];
  const [same, withoutDefault] = [[flag('--a', 'A')], [flag('--b', 'B')]];
  const own = [flag('--c', 'C (default 2)'), flag('--d <n>', 'D'), flag('--e', 'Other'), flag('--f', 'A')];
  assert.deepEqual(divideFlags([...same, ...withoutDefault, ...own], described), { own, same, withoutDefault });
});

test('shared flags: no link leads to another link', () => {
  assert.deepEqual(
    Object.values(DESCRIBED_AT).filter((command) => command in DESCRIBED_AT),
    [],
  );
});

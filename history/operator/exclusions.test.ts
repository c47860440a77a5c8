import assert from 'node:assert/strict';
import test from 'node:test';
import { nouns, swarmVerbs } from '../../cli/registry.js';
import type { CommandNoun } from '../../cli/verb.js';
import { METHOD_NAMES } from '../../model/volume/methods/table.js';
import { IMAGES } from '../../sim/cluster/history/containers.js';
import { Run } from '../../sim/cluster/run.js';
import type { ValueForm } from '../../stackfiles/schema/form.js';
import { stackFileForm } from '../../stackfiles/schema/stack.js';
import type { Backend } from '../backend.js';
import { drawPlan } from '../plan.js';
import { renderFiles, STACK_FILE } from '../project/stack-file.js';
import { EXCLUSIONS, FEATURE_EXCLUSIONS, READ_ONLY_COMMANDS, READ_ONLY_VERBS } from './exclusions.js';
import { backUpManagers } from './hosts.js';
import { Operator } from './operator.js';
import { takeStep } from './step.js';

const SEEDS = 300;

const listGroup = (noun: CommandNoun, parent = ''): string[] => [
  ...(noun.load ? [`${parent}${noun.name}`] : []),
  ...noun.verbs.map(({ name }) => `${parent}${noun.name} ${name}`),
  ...(noun.nouns ?? []).flatMap((each) => listGroup(each, `${parent}${noun.name} `)),
];
const ALL = [...swarmVerbs.map(({ name }) => name), ...nouns.flatMap((noun) => listGroup(noun))];
const covers = (name: string, line: string): boolean => `${line} `.startsWith(`${name} `);

/** Returns what the operator types in a swarm where every command succeeds. */
async function listTypedLines(seed: number): Promise<string[]> {
  const [plan, run] = [drawPlan(seed), new Run(seed, undefined)];
  const { hosts, managers } = plan.topology;
  const rows = hosts.map((host, index) => `${host},${host},Ready,Active,${index < managers ? 'Reachable' : ''}\n`);
  const done = () => Promise.resolve();
  const backend: Partial<Backend> = {
    ...{ clock: run.around.clock, images: IMAGES, hasNfs: true, hasSubpaths: true, canReboot: true },
    ...{ getAddress: String, createFolder: done, createLink: done, addBackupTarget: done },
    listRuns: () => Promise.resolve([]),
    repository: { url: 'https://git.test/shop.git', push: () => 'abc', listDeploys: () => [] },
    run: ({ args, onOutput }) => {
      if (args[1] === 'ls') onOutput(rows.join(''));
      return Promise.resolve('ok');
    },
  };
  const operator = new Operator(backend as Backend, plan, () => undefined);
  const playing = (async () => {
    await backUpManagers(operator);
    for (const step of plan.steps) if ('seed' in step) await takeStep(operator, step);
  })();
  await run.advance(3_600_000);
  await playing;
  return operator.commands.map(({ args }) => args.join(' '));
}

test('history: each command that changes something is drawn, or else excluded with a reason', async () => {
  const lines: string[] = [];
  for (let seed = 1; seed <= SEEDS; seed++) lines.push(...(await listTypedLines(seed)));
  const excluded = Object.values(EXCLUSIONS).flat();
  const changing = ALL.filter(
    (name) => !READ_ONLY_COMMANDS.includes(name) && !READ_ONLY_VERBS.includes(name.split(' ').at(-1) ?? ''),
  );
  const isDrawn = (name: string): boolean => lines.some((line) => covers(name, line));
  const isExcluded = (name: string): boolean => excluded.some((each) => covers(each, name));

  assert.ok(changing.includes('stack env set') && isDrawn('stack deploy'));
  assert.deepEqual(
    changing.filter((name) => isDrawn(name) === isExcluded(name)),
    [],
    'these are in neither list, or in both',
  );
  assert.deepEqual(
    [...excluded, ...READ_ONLY_COMMANDS].filter((each) => !ALL.some((name) => covers(each, name))),
    [],
    'these are no commands',
  );
});

function listKeys(form: ValueForm): string[] {
  if (form.kind === 'record')
    return Object.entries(form.fields).flatMap(([key, field]) => [key, ...listKeys(field.form)]);
  if (form.kind === 'either') return form.forms.flatMap(listKeys);
  return form.kind === 'list' ? listKeys(form.item) : form.kind === 'map' ? listKeys(form.value) : [];
}

test('history: each x- key and each backup method is drawn, or else excluded with a reason', () => {
  const options = { images: IMAGES, hasNfs: true, hasSubpaths: true, stack: 'shop' };
  const files = Array.from({ length: SEEDS }, (_, index) => renderFiles(drawPlan(index + 1).project, options));
  const text = files.map((each) => each[STACK_FILE]).join();
  const keys = new Set(listKeys(stackFileForm).filter((key) => key.startsWith('x-')));
  const features = [...keys, ...METHOD_NAMES];
  const excluded = Object.values(FEATURE_EXCLUSIONS).flat();
  const isDrawn = (name: string): boolean => text.includes(keys.has(name) ? `"${name}":` : `"method": "${name}"`);

  assert.ok(keys.has('x-route') && keys.has('x-on-loss') && isDrawn('x-backup') && isDrawn('freeze'));
  assert.deepEqual(
    features.filter((name) => isDrawn(name) === excluded.includes(name)),
    [],
    'these are in neither list, or in both',
  );
  assert.deepEqual(
    excluded.filter((name) => !features.includes(name)),
    [],
    'these are no keys or methods',
  );
});

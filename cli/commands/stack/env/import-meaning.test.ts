// Tier: promises
/**
 * For any project, a deploy after `stack env import` does the same as before, except for the variables that the import
 * has named. The judge asks the code of nodes and managers, and nothing of stackfiles/import/.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { buildTaskFiles } from '../../../../agent/dependencies/task-files.js';
import { resolveVariableValues, withVariableValues } from '../../../../agent/dependencies/variables.js';
import { must } from '../../../../lib/assert.js';
import { SeededRandom } from '../../../../lib/random.js';
import { needsEntryPoint } from '../../../../manager/data/standby/postgres/server.js';
import { readStackVariables } from '../../../../manager/rules/objects/variables.js';
import { listVariables } from '../../../../manager/services/requests/variables.js';
import type { StoreView } from '../../../../manager/store/types.js';
import { toWorkload } from '../../../../model/directories/sharing.js';
import { expandContainerSpec, type TemplateContext } from '../../../../model/template/template.js';
import { buildFirstSlotTask } from '../../../../model/volume/policy.js';
import type { VariableList } from '../../../../proto/gen/swarm/v1/VariableList.js';
import { makeConfig, makeSecret, makeServiceSpec } from '../../../../proto/objects.js';
import { withSecretValues } from '../../../../stackfiles/builds.js';
import { convertProject } from '../../../../stackfiles/convert/convert.js';
import { withDefaultUpdateOrders } from '../../../../stackfiles/convert/default-orders.js';
import type { LoadInput } from '../../../../stackfiles/load.js';
import { StackFileError } from '../../../../stackfiles/problems.js';
import { loadFiles, type Files } from '../../../../stackfiles/testing/files.js';
import {
  DECIDING_SLOTS,
  generateProject,
  OTHER_FILES,
  SCHEMA_SLOTS,
  writeDotenv,
} from '../../../../stackfiles/testing/random-project.js';
import { NO_VARIABLES } from '../../../../stackfiles/variables/stored.js';
import { teamSwarm } from '../../../testing/checkout.js';

const FIRST_SEED = Number(process.env['IMPORT_SEED'] ?? 1);
const PROJECTS = Number(process.env['IMPORT_PROJECTS'] ?? 12);
/** So many projects in a row try each key of the schema once. */
const ROUND = 30;
const TASK = { Task: { ID: 'id', Name: 'name', Slot: '7' } } as TemplateContext;

/** Returns what nodes would start, and what managers would know. */
async function observeDeploy(
  view: StoreView,
  stack: string,
  files: Files,
  input: Pick<LoadInput, 'stored' | 'envFileDialect'>,
): Promise<unknown> {
  let loaded;
  try {
    loaded = loadFiles(files, { ...input, name: stack, toDeploy: true, toBuild: true });
  } catch (error) {
    if (error instanceof StackFileError) return error.message;
    throw error;
  }
  const specs = convertProject(loaded.project, stack);
  const { services, networks, secrets, configs } = await withDefaultUpdateOrders(specs, []);
  const known = {
    secret: (id: string) =>
      view.secrets.get(id) ??
      makeSecret({
        spec: must(
          secrets.find(({ name }) => name === id),
          id,
        ),
      }),
    config: (id: string) =>
      makeConfig({
        spec: must(
          configs.find(({ name }) => name === id),
          id,
        ),
      }),
  };
  const running = services.map(makeServiceSpec).map((spec) => {
    const written = spec.task_template.container_spec;
    const expanded = expandContainerSpec(written, TASK);
    const { labels, ...container } = withVariableValues(expanded, resolveVariableValues(expanded, known));
    const granted = {
      secrets: written.secrets.map((one) => ({ ...one, secret_id: one.secret_name })),
      configs: written.configs.map((one) => ({ ...one, config_id: one.config_name })),
    };
    const { server, mounts } = toWorkload(buildFirstSlotTask(spec), { spec });
    return {
      ...spec,
      environment_recipe: null,
      task_template: { ...spec.task_template, container_spec: { ...container, variables: [] } },
      containerLabels: Object.entries(labels).filter(([key]) => !key.startsWith('swarm-ts.sealed')),
      files: buildTaskFiles({ ...expanded, ...granted }, known, TASK).map((file) => ({
        ...file,
        data: String(file.data),
      })),
      guarded: [server?.kind.name, mounts.map(({ dataPath }) => dataPath)],
      standbyUsesEntryPoint: spec.volumes.some(({ standby }) => standby) && needsEntryPoint(written),
    };
  });
  const { values } = readStackVariables(view, stack);
  const builds = loaded.builds.map((build) =>
    withSecretValues(build, (name) => values.get(name)?.spec.data.toString()),
  );
  return { running, networks, builds };
}

test('an import changes nothing of a deploy but what it names', async (t) => {
  const { world, createDockerStack, folder } = await teamSwarm(t);
  const covered = new Set<string>();
  const counts = { named: 0, silent: 0 };
  for (let seed = FIRST_SEED; seed < FIRST_SEED + PROJECTS; seed++) {
    const random = new SeededRandom(seed);
    const { compose, lines, slots } = generateProject(random, [
      ...SCHEMA_SLOTS.filter((_, at) => at % ROUND === seed % ROUND),
      ...DECIDING_SLOTS.filter(() => random.int(3) === 0),
    ]);
    for (const slot of slots) covered.add(slot);
    const [stack, dotenv] = [`s${seed}`, writeDotenv(lines.values())];
    const envFileDialect = seed % 3 === 0 ? 'docker' : 'compose';
    if (envFileDialect === 'docker') await createDockerStack(stack);
    const output = await folder({ ...OTHER_FILES, 'compose.yaml': compose, '.env': dotenv })(
      `env import --stage ${stack}`,
    );
    const story = `IMPORT_SEED=${seed}\n${compose.replace(/\n */g, ' ')}\n${dotenv}${output}`;
    const named = Array.from(output.matchAll(/^Warning: (\w+) /gm), ([, name = '']) => name);
    const stored = listVariables(world.store.view, stack);
    const observe = (text: string, list: VariableList) =>
      observeDeploy(
        world.store.view,
        stack,
        { ...OTHER_FILES, 'a.yml': compose, '.env': text },
        { stored: list, envFileDialect },
      );
    const [before, after] = [await observe(dotenv, NO_VARIABLES), await observe('', stored)];

    counts[named.length > 0 ? 'named' : 'silent']++;
    assert.doesNotMatch(output, /pl4nted/, story);
    for (const { name, is_plain, value } of stored.variables)
      assert.ok(
        !is_plain || !/TOKEN=(?!(true|false)?$)|pl4nted/.test(`${name}=${value}`),
        `${name} looks like a password: ${story}`,
      );
    if (named.length === 0) {
      assert.deepEqual(after, before, story);
      continue;
    }
    assert.ok(!isDeepStrictEqual(after, before), `a false alarm: ${story}`);
    for (const name of named)
      assert.match(lines.get(name)?.line ?? '', /TOKEN|pl4nted|["'\\#$]|\{\{/, `${name} could be plain: ${story}`);
    const withoutNamed = await observe(writeDotenv(named.flatMap((name) => lines.get(name) ?? [])), {
      variables: stored.variables.filter(({ name }) => !named.includes(name)),
      imported_files: [],
      removed_names: [],
    });
    assert.deepEqual(withoutNamed, before, story);
  }
  const all = new Set([...SCHEMA_SLOTS, ...DECIDING_SLOTS].map(({ name }) => name));
  t.diagnostic(`variables in ${covered.size} of ${all.size} places; imports: ${JSON.stringify(counts)}`);
  assert.ok(covered.size > (all.size / 2) * Math.min(1, PROJECTS / ROUND), 'most keys get a valid value');
});

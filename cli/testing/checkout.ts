/** For tests of stored variables: commands in checkouts, and what the tasks get. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { buildTaskFiles } from '../../agent/dependencies/task-files.js';
import { resolveVariableValues, withVariableValues } from '../../agent/dependencies/variables.js';
import { must } from '../../lib/assert.js';
import { STACK_LABEL } from '../../model/labels.js';
import type { TemplateContext } from '../../model/template/template.js';
import type { Task } from '../../proto/types.js';
import type { Io } from '../app.js';
import { liveSwarm } from './live-swarm.js';
import { withFiles } from './stack-files.js';

export async function teamSwarm(t: TestContext, createApi?: Parameters<typeof liveSwarm>[1]) {
  const { world, api, run, env } = await liveSwarm(t, createApi);
  const transcript: string[] = [];
  /** Returns what runs `swarm stack …` in a folder with these files, and checks the exit code. */
  const folder =
    (files: Record<string, string>, more: Partial<Io> = {}) =>
    async (line: string, code = 0): Promise<string> => {
      const result = await run(`swarm stack ${line.replace(/^(deploy|plan)/, '$1 --resolve-image never')}`, {
        ...withFiles(files),
        ...more,
      });
      const text = result.err + result.out;
      assert.equal(result.code, code, `${line}: ${text}`);
      transcript.push(text);
      return text;
    };
  /** Creates the service `web` as `docker stack deploy` would, so that the stack has Docker's dialect of env files. */
  const createDockerStack = async (stack = 'shop'): Promise<void> => {
    const flags = `--detach --no-resolve-image --name ${stack}_web --label ${STACK_LABEL}=${stack}`;
    const { code, err } = await run(`swarm service create ${flags} web:1`);
    assert.equal(code, 0, err);
  };
  const taskOf = (service: string): Task =>
    must(
      [...world.store.view.tasks.values()].find(
        (task) => task.service_name === service && task.desired_state === 'running' && task.status.state === 'running',
      ),
      `a task of ${service}`,
    );
  const known = {
    secret: (id: string) => world.store.view.secrets.get(id),
    config: (id: string) => world.store.view.configs.get(id),
  };
  /** Returns what a node would give to the engine. */
  const containerOf = (service: string) => {
    const task = taskOf(service);
    const { container_spec: spec } = task.spec;
    const { env, args } = withVariableValues(spec, resolveVariableValues(spec, known));
    const files = buildTaskFiles(spec, known, {} as TemplateContext).map(({ data }) => data.toString());
    return { id: task.id, env, args, files, image: spec.image };
  };
  return { createDockerStack, world, api, run, env, folder, containerOf, transcript };
}

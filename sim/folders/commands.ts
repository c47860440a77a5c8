/** What users do with the stack "shop", by the command's own code. Each resolves when the cluster has finished. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createProjectReader } from '../../cli/project/reader.js';
import { must } from '../../lib/assert.js';
import { NEVER } from '../../manager/data/backups/testing/backup-world.js';
import { isRevisionInProgress } from '../../model/revision/stack-history.js';
import { isJob } from '../../model/service/mode.js';
import { isDesiredToRun } from '../../model/task/state.js';
import { makeBackupChoice } from '../../proto/blank.js';
import type { RestoreStackRequest } from '../../proto/gen/swarm/v1/RestoreStackRequest.js';
import { getCodec } from '../../proto/messages.js';
import type { StackBackup, StackRevision, Task, Volume } from '../../proto/types.js';
import type { DeployContext } from '../../client/context.js';
import { sendFilesets } from '../../client/stack/filesets.js';
import { submitRevision, type DeployOptions } from '../../client/stack/submit-revision.js';
import { planDeploy, type PlannedDeploy } from '../../client/stack/make-plan.js';
import { makeRollbackPlan } from '../../client/stack/make-rollback.js';
import { prepareObjects } from '../../client/stack/objects.js';
import { resolveProjectFiles } from '../../stackfiles/project-files/resolve.js';
import { loadFiles } from '../../stackfiles/testing/files.js';
import type { FolderCluster } from './cluster.js';

const stack = 'shop';
const VOLUME = 'shop_project.site';
const call = { caller: { kind: 'local' }, signal: NEVER } as const;
const credentials = (): Promise<string> => Promise.resolve('');

const SERVICE = "image: app, network_mode: none, volumes: ['./site:/site'], deploy: {update_config: {monitor: 1s}}";
const stackFile = (withTool: boolean): string => `
x-backup: {to: vault, schedule: '@never'}
services:
  app: {${SERVICE}, x-pre-deploy: [/site/migrate]}
  ${withTool ? `tool: {${SERVICE}}` : ''}
`;

export interface Released {
  /** Undefined: nothing has changed. */
  revision: StackRevision | undefined;
  warnings: string;
}

export class Commands {
  readonly #cluster: FolderCluster;
  readonly #context: DeployContext;

  constructor(cluster: FolderCluster) {
    this.#cluster = cluster;
    this.#context = { ...cluster.options, cluster: cluster.api, call };
  }

  async deploy(checkout: string, { withTool, ...options }: DeployOptions & { withTool: boolean }): Promise<Released> {
    const { project } = loadFiles({ 'a.yml': stackFile(withTool) }, { workingDir: checkout, isRemote: true });
    const reader = createProjectReader({ readFile: (path) => readFileSync(path, 'utf8') }, checkout);
    const files = await resolveProjectFiles(
      { cluster: this.#cluster.api, call },
      { stack, project, reader, isRemote: true },
    );
    const request = {
      stack,
      wanted: files.convert(project),
      files,
      prune: false,
      resolveImage: 'never',
      credentials,
    } as const;
    return this.#release(await this.#cluster.answer(planDeploy(this.#context, request, () => undefined)), options);
  }
  async rollBack(to: number): Promise<Released> {
    return this.#release(await makeRollbackPlan(this.#context, { stack, to, credentials }), {});
  }
  async #release(planned: PlannedDeploy, options: DeployOptions): Promise<Released> {
    const { plan, filesets = [] } = planned;
    await sendFilesets(this.#context, plan, filesets, () => undefined);
    const operations = await prepareObjects(this.#context, planned, () => undefined);
    const { revision } = await submitRevision(this.#context, planned, operations, options);
    await this.#cluster.until('the deploy has ended', () => !this.revisions.some(isRevisionInProgress));
    return {
      revision: this.revisions.find(({ id }) => id === revision?.id),
      warnings: (plan.warnings ?? []).join('\n'),
    };
  }
  get revisions(): readonly StackRevision[] {
    return this.#cluster.view.stackRevisions.byStack(stack);
  }

  /** Returns the id of the set. */
  async backUp(): Promise<string> {
    await this.#cluster.api.backupStack({ stack, accept: true }, call);
    return (await this.#ended(() => this.#cluster.view.stackBackups.get(stack))).id;
  }
  async restore(set: string): Promise<void> {
    const request = getCodec<object, RestoreStackRequest>('RestoreStackRequest').canonical({
      stack,
      set,
      replace: true,
    });
    await this.#cluster.answer(this.#cluster.api.restoreStack(request, call));
    await this.#ended(() => this.#cluster.view.stackBackups.get(stack));
  }

  /** Undefined: the managers know of no data in it. */
  get volume(): Volume | undefined {
    return [...this.#cluster.view.volumes.byName(VOLUME)].find(({ has_data }) => has_data);
  }
  async restoreVolume(snapshot: string): Promise<void> {
    const request = {
      ref: VOLUME,
      node: '',
      backup: makeBackupChoice({ snapshot }),
      test: false,
      alone: false,
      replace: true,
      before_revision: 0,
    };
    await this.#cluster.answer(this.#cluster.api.restoreVolume(request, call));
    await this.#ended(() => this.volume);
  }
  async move(): Promise<void> {
    await this.#cluster.answer(this.#cluster.api.moveVolume({ ref: VOLUME, node: '', max_pause: 0 }, call));
    await this.#ended(() => this.volume);
  }

  async #ended(recordOf: () => Volume | StackBackup | undefined): Promise<{ id: string }> {
    await this.#cluster.until('the operation has ended', () => !recordOf()?.operation);
    const last = must(recordOf()?.history.at(-1), 'a result');
    assert.equal(last.state, 'succeeded', last.message);
    return last;
  }

  /** Returns the task of each service, once all run. */
  async tasks(): Promise<Task[]> {
    const { view } = this.#cluster;
    const wanted = (): Task[] =>
      [...view.tasks.values()]
        .filter((task) => task.job_iteration === null && isDesiredToRun(task))
        .sort((a, b) => a.service_name.localeCompare(b.service_name));
    const services = [...view.services.values()].filter(({ spec }) => !isJob(spec));
    await this.#cluster.until(
      'all tasks run',
      () => wanted().length === services.length && wanted().every(({ status }) => status.state === 'running'),
    );
    return wanted();
  }
}

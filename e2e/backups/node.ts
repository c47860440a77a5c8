import { randomUUID } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { dirname, join } from 'node:path';
import { EngineClient } from '../../engine/client.js';
import { readJsonLines } from '../../engine/streams/lines.js';
import { isErrorCode, SwarmError } from '../../lib/errors.js';
import { chooseAccess } from '../../manager/access/tunnels/relay.js';
import type { BackupSource, RestoreLoader, ResticRepository, StoredBackup } from '../../model/volume/calls/backup.js';
import {
  CALLS_PATH,
  type CallLine,
  type NodeCallName,
  type NodeCallRequest,
  type NodeCallResult,
} from '../../model/volume/calls/calls.js';
import type { BackupRetention } from '../../proto/types.js';
import { accepts } from '../lab/host.js';
import type { Lab } from '../lab/lab.js';
import { hear, patiently } from '../lab/patience.js';
import { until } from '../lab/run.js';

export const SOCKET = '/run/calls.sock';
/** Has a file for each container that counts as a task's. */
export const TASKS = '/run/lab/tasks';

export const KEEP_ALL: BackupRetention = { last: 0, hourly: 0, daily: 0, weekly: 0, monthly: 0, yearly: 0 };

interface CallOptions {
  signal?: AbortSignal;
  upload?: string;
}

/** The part of an agent that makes backups, without a cluster. The test calls it as the leader would. */
export class BackupNode {
  readonly #lab: Lab;
  readonly #host: string;
  #restores = 0;

  constructor(lab: Lab, host: string) {
    this.#lab = lab;
    this.#host = host;
  }

  /** It changes with each boot of the host. */
  get #socket(): string {
    return join(dirname(this.#lab.engineSocket(this.#host)), '..', SOCKET);
  }

  /** `ahead`: by how many ms its clock is ahead. */
  async start({ nodeId = 'node1', ahead = 0 } = {}): Promise<void> {
    const program = [process.execPath, join(import.meta.dirname, 'node-main.js'), nodeId, String(ahead)];
    await this.#lab.startProgram(this.#host, 'calls', program);
    await until('the node takes calls', () => accepts(this.#socket));
  }
  async kill(): Promise<void> {
    await this.shell('kill -9 "$(cat /run/lab/calls.pid)"');
    await until('the node has ended', async () => !(await accepts(this.#socket)));
  }

  call<Name extends NodeCallName>(
    name: Name,
    request: NodeCallRequest<Name>,
    options: CallOptions = {},
  ): Promise<NodeCallResult<Name>> {
    return patiently(name, this.#callWithGrant(name, request, options));
  }

  store(
    repository: ResticRepository,
    source: BackupSource,
    more: Partial<NodeCallRequest<'backup-store'>> = {},
    options?: CallOptions,
  ) {
    return this.call(
      'backup-store',
      { repository, source, create: false, node: 'h1', generation: 1, ...more },
      options,
    );
  }
  /** Stores a snapshot, and confirms it. */
  async backUp(
    repository: ResticRepository,
    source: BackupSource,
    more: Partial<NodeCallRequest<'backup-store'>> = {},
    keep = KEEP_ALL,
  ) {
    const { snapshot, addedBytes } = await this.store(repository, source, more);
    return { addedBytes, ...(await this.call('backup-confirm', { repository, snapshot, keep })) };
  }
  async list(repository: ResticRepository): Promise<StoredBackup[]> {
    return (await this.call('backup-list', { repository })).backups;
  }
  /** Returns the name of the staging volume. */
  async restore(
    repository: ResticRepository,
    backup: StoredBackup,
    loader?: RestoreLoader,
    options?: CallOptions,
  ): Promise<string> {
    const volume = repository.volumeId.replace(/@.*/, '');
    const staging = `${volume}.incoming-${++this.#restores}`;
    await this.call('backup-restore', { repository, backup, volume, staging, ...(loader && { loader }) }, options);
    return staging;
  }

  /** Starts a container that counts as a task's, with the arguments of `docker run`. Returns its id. */
  async runTask(...args: string[]): Promise<string> {
    const id = await this.docker('run', '--detach', '--network', 'none', ...args);
    await this.shell(`mkdir -p ${TASKS}; touch "${TASKS}/$1"`, id);
    return id;
  }
  async docker(...args: string[]): Promise<string> {
    return (await this.#lab.must(this.#host, ['docker', ...args])).trim();
  }
  async shell(script: string, ...args: string[]): Promise<string> {
    return (await this.#lab.must(this.#host, ['bash', '-ec', script, 'bash', ...args])).trim();
  }

  /** Opens a held repository for the time of the call, as a manager does. */
  async #callWithGrant(
    name: NodeCallName,
    request: NodeCallRequest<NodeCallName>,
    options: CallOptions,
  ): Promise<object> {
    const repository = 'repository' in request ? request.repository : undefined;
    if (!repository?.held) return this.#call(name, request, options);
    const grant = { id: randomUUID(), holderName: this.#host };
    const opening = { id: repository.held.id, grantId: grant.id, access: chooseAccess(name) };
    const session = await this.#send('holder-open', opening, {});
    try {
      for await (const chunk of session.iterator({ destroyOnReturn: false }))
        if (String(chunk).includes('download')) break;
      return await this.#call(name, { ...request, repository: { ...repository, grant } }, options);
    } finally {
      session.destroy();
    }
  }

  #send(name: NodeCallName, request: object, { signal, upload = '' }: CallOptions): Promise<IncomingMessage> {
    const client = new EngineClient(`unix://${this.#socket}`, { keepAlive: false });
    const body = Buffer.from(`${JSON.stringify(request)}\n${upload}`);
    return client.stream('POST', `${CALLS_PATH}${name}`, { body, signal });
  }

  async #call(name: NodeCallName, request: object, options: CallOptions): Promise<object> {
    const answer = await this.#send(name, request, options);
    for await (const { progress, result, error } of readJsonLines(answer) as AsyncIterable<CallLine>) {
      if (error) throw new SwarmError(isErrorCode(error.code) ? error.code : 'INTERNAL', error.message);
      if (result) return result;
      if (progress) hear(() => [`${name}: ${progress.bytes} bytes`]);
    }
    throw new Error('the answer ended early');
  }
}

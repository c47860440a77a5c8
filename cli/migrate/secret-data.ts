/**
 * Reads the values of the secrets in a Docker Swarm cluster, for `swarm migrate save`. Docker's API does not return
 * them, but a service's tasks can read the secrets that they mount. So this creates a temporary service that mounts all
 * secrets, on the manager that it is connected to. It then reads the files in the task, and removes the service.
 */
import type { IncomingMessage } from 'node:http';
import { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { sleep, type Clock } from '../../lib/clock.js';
import { readTar } from '../../engine/archives/read-tar.js';
import type { EngineClient } from '../../engine/client.js';
import { swarmError } from '../../lib/errors.js';
import { generateId } from '../../lib/id.js';
import type { Random } from '../../lib/random.js';
import { createDemultiplexer } from '../../engine/streams/frames.js';
import type { DockerNode, DockerSecretOrConfig, DockerService } from './docker-swarm.js';

interface Options {
  clock: Clock;
  random: Random;
  /** An image with `sleep` and `tar`. */
  image: string;
  /** Aborted by Ctrl-C and other signals that end the command. */
  signal: AbortSignal;
}

interface DockerTask {
  Status: { State: string; Err?: string; ContainerStatus?: { ContainerID?: string } };
}

/**
 * Marks the temporary service. If the command was killed, that service may still exist at the next `swarm migrate
 * save`.
 */
const TEMPORARY_SERVICE_LABEL = 'swarm-ts.migrate';
/** Whether this is the temporary service that reads the secrets. */
export const isSecretReader = ({ Spec }: DockerService): boolean =>
  Object.hasOwn(Spec.Labels ?? {}, TEMPORARY_SERVICE_LABEL);

const SECRETS_FOLDER = '/run/secrets';
const POLL_INTERVAL_MS = 200;
/** The task exits after this time, in case the service was not removed. */
const TASK_LIFETIME_S = 600;

/** Returns the data, keyed by secret id. Throws ENGINE_REFUSED with the reason if the task cannot start. */
export async function readSecretData(
  engine: EngineClient,
  secrets: readonly DockerSecretOrConfig[],
  options: Options,
): Promise<ReadonlyMap<string, Buffer>> {
  const { Swarm: membership } = await engine.get<{ Swarm: { NodeID: string } }>('/info');
  const { Spec: node } = await engine.get<DockerNode>(`/nodes/${membership.NodeID}`);
  if (node.Availability !== 'active')
    throw secretReadError(
      `a task has to read them, and this node is set to "${node.Availability}". Run the command on another manager, or first "docker node update --availability active ${membership.NodeID}"`,
    );
  const { ID: service } = await engine.post<{ ID: string }>('/services/create', {
    body: {
      Name: `swarm-migrate-${generateId(options.random)}`,
      Labels: { [TEMPORARY_SERVICE_LABEL]: '' },
      TaskTemplate: {
        ContainerSpec: {
          Image: options.image,
          Command: ['sleep', String(TASK_LIFETIME_S)],
          Secrets: secrets.map(({ ID, Spec }) => ({
            SecretID: ID,
            SecretName: Spec.Name,
            File: { Name: ID, UID: '0', GID: '0', Mode: 0o400 },
          })),
        },
        Placement: { Constraints: [`node.id==${membership.NodeID}`] },
        RestartPolicy: { Condition: 'none' },
      },
      Mode: { Replicated: { Replicas: 1 } },
    },
  });
  try {
    const files = await readSecretFiles(engine, await waitForContainer(engine, service, options));
    options.signal.throwIfAborted();
    return files;
  } finally {
    await engine.delete(`/services/${service}`);
  }
}

/** Returns the id of the container once it runs. */
async function waitForContainer(
  engine: EngineClient,
  service: string,
  { clock, image, signal }: Options,
): Promise<string> {
  for (;;) {
    const [task] = await engine.get<DockerTask[]>('/tasks', { filters: { service: { [service]: true } } });
    const { State: state = 'new', Err: taskError = '', ContainerStatus: container } = task?.Status ?? {};
    if (state === 'running' && container?.ContainerID) return container.ContainerID;
    if (taskError !== '' || ['complete', 'failed', 'rejected', 'shutdown'].includes(state))
      throw secretReadError(
        `the task that reads them does not start: ${taskError || state}. It uses the image ${image}: choose another with --image`,
      );
    await sleep(clock, POLL_INTERVAL_MS, signal);
  }
}

async function readSecretFiles(engine: EngineClient, container: string): Promise<Map<string, Buffer>> {
  const body = { AttachStdout: true, AttachStderr: true, Cmd: ['tar', '-c', '-f', '-', '-C', SECRETS_FOLDER, '.'] };
  const { Id: id } = await engine.post<{ Id: string }>(`/containers/${container}/exec`, { body });
  const output = await engine.stream('POST', `/exec/${id}/start`, { body: { Detach: false, Tty: false } });
  const { archive, errors } = await demultiplex(output);
  const { ExitCode: code } = await engine.get<{ ExitCode: number }>(`/exec/${id}/json`);
  if (code !== 0) throw secretReadError(errors.toString().trim() || `tar ended with exit code ${code}`);
  return unpackFiles(archive);
}

/** Returns files by name. */
async function unpackFiles(archive: Buffer): Promise<Map<string, Buffer>> {
  const files = new Map<string, Buffer>();
  for await (const { name, data } of readTar(archive)) if (data) files.set(name.replace(/^\.\//, ''), data);
  return files;
}

async function demultiplex(output: IncomingMessage): Promise<{ archive: Buffer; errors: Buffer }> {
  const [archive, errors] = [createCollector(), createCollector()];
  await pipeline(output, createDemultiplexer(archive.stream, errors.stream));
  return { archive: Buffer.concat(archive.parts), errors: Buffer.concat(errors.parts) };
}

function createCollector(): { parts: Buffer[]; stream: Writable } {
  const parts: Buffer[] = [];
  const write = (part: Buffer, _: unknown, done: () => void): void => {
    parts.push(part);
    done();
  };
  return { parts, stream: new Writable({ write }) };
}

const secretReadError = (detail: string): Error =>
  swarmError('ENGINE_REFUSED', { action: 'reading the secrets', detail });

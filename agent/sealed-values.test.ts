import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import test, { type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { ContainerInspectInfo } from 'dockerode';
import { EngineClient } from '../engine/client.js';
import { SimClock } from '../lib/clock.js';
import { getErrorMessage, swarmError } from '../lib/errors.js';
import { silentLog } from '../lib/log.js';
import type { ContainerSpecInput } from '../proto/gen/swarm/v1/ContainerSpec.js';
import type { ReadyCheckInput } from '../proto/gen/swarm/v1/ReadyCheck.js';
import { makeSecret } from '../proto/objects.js';
import type { Task } from '../proto/types.js';
import type { BackupDeps } from './backups/deps.js';
import { runScript } from './backups/postgres/run-script.js';
import type { RestoreJob } from './backups/restorer.js';
import { runArchiveCommand, runHook } from './backups/task-commands.js';
import { toContainerDetails } from './engine/docker-inspect.js';
import { createHostProbes } from './ready/probes.js';
import { assignedTask, makeAssignments, StatusLog, testPreparer } from './testing/agent.js';
import { createTestWorker } from './testing/builders.js';
import type { ImageBehaviour } from './testing/fake-engine-containers.js';
import { FakeEngine } from './testing/fake-engine.js';
import type { TaskWorker } from './worker.js';

/* Follows a sealed value from the assignment into each text that comes back from the engine or the container. */

const PASSWORD = 'pl4nted "quoted"\nsecond-pl4nted';
const VALUES = { PW: PASSWORD, DOMAIN: 'shop.example.com', KIND: 'already in use' };
const SECRETS = Object.entries(VALUES).map(([id, value]) => {
  const labels: Record<string, string> = id === 'DOMAIN' ? { 'swarm-ts.variable.plain': 'true' } : {};
  return makeSecret({ id, spec: { name: `shop/${id}.v1`, labels, data: Buffer.from(value) } });
});
const HEALTH_CHECK = { healthcheck: { test: ['CMD', 'redis-cli -a ${stored:PW} ping'] } };
const cannotRun = (command: string): string => `exec: ${JSON.stringify(command)}: executable file not found`;

async function listen(t: TestContext, server: Server): Promise<number> {
  t.after(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Serves the commands in containers. Each prints `output` byte by byte, and ends with `code`. */
async function serveCommands(t: TestContext) {
  const command = { output: '', stream: 2, code: 1 };
  const server = createServer(({ method }, response) =>
    response.end(JSON.stringify(method === 'POST' ? { Id: 'e1' } : { Running: false, ExitCode: command.code })),
  );
  server.on('upgrade', (_, socket) => {
    socket.on('error', () => undefined).resume();
    socket.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n');
    socket.end(
      Buffer.from([...Buffer.from(command.output)].flatMap((byte) => [command.stream, 0, 0, 0, 0, 0, 0, 1, byte])),
    );
  });
  return { command, addr: `tcp://127.0.0.1:${await listen(t, server)}` };
}

async function setUp(t: TestContext, app: ImageBehaviour = {}) {
  const clock = new SimClock();
  const engine = new FakeEngine({ clock, images: { app } });
  const { command, addr } = await serveCommands(t);
  const recorded = new Map<string, Task>();
  const logged: unknown[] = [];
  const write = (...entry: unknown[]): void => void logged.push(entry);
  const statuses = new StatusLog();
  const startWorker = async (): Promise<TaskWorker> => {
    const worker = createTestWorker(
      {
        ...testPreparer(engine),
        engine,
        probes: createHostProbes({ addr }, clock),
        state: { put: (task) => void recorded.set(task.id, task), remove: (id) => void recorded.delete(id) },
        clock,
        log: { ...silentLog, debug: write, info: write, warn: write },
        onStatus: statuses.add,
      },
      [...recorded.values()],
    );
    t.after(() => worker.halt());
    worker.handleEngineUp(await engine.listContainers({}));
    return worker;
  };
  const worker = await startWorker();
  const assign = (container: ContainerSpecInput, ready: ReadyCheckInput | null = null): void => {
    const variables = Object.keys(VALUES).map((name) => ({ name, secret_id: name }));
    const networks = ready ? [{ target: 'host' }] : [];
    const task = assignedTask('t1', {
      spec: { container_spec: { image: 'app', variables, ...container }, ready, networks },
    });
    worker.assign(makeAssignments('full', 1, { update_secrets: SECRETS, update_tasks: [task] }));
  };
  const awaitError = async (): Promise<string> => {
    for (let step = 0; step < 10_000 && statuses.last('t1')?.state !== 'failed'; step++) {
      await clock.advance(20);
      await setImmediate();
    }
    assert.doesNotMatch(JSON.stringify([logged, [...recorded.values()]]), /pl4nted/);
    return statuses.last('t1')?.err ?? '';
  };
  const failHealthCheck = async (Output: string, reader: TaskWorker): Promise<string> => {
    const State = {
      Running: true,
      Error: '',
      Health: {
        Status: 'unhealthy',
        Log: [
          { Start: '', ExitCode: 0, Output: 'ok' },
          { Start: '', ExitCode: 1, Output },
        ],
      },
    };
    const answer = { State, Config: {}, HostConfig: {}, NetworkSettings: {} } as ContainerInspectInfo;
    const container = engine.ofTask('t1');
    const { id, labels, pid, addresses } = container;
    Object.assign(container, toContainerDetails(answer, 0, 41), { id, labels, pid, addresses });
    reader.handleEngineUp(await engine.listContainers({}));
    return awaitError();
  };
  const untilStarted = async (): Promise<string> => {
    await statuses.reached('t1', 'starting');
    await clock.advance(1);
    return engine.ofTask('t1').id;
  };
  const client = new EngineClient(addr, { keepAlive: false });
  const backupDeps = {
    client,
    clock,
    commandClock: clock,
    isTaskContainer: (id) => worker.hasContainer(id),
    findRedactor: (id) => worker.findRedactor(id),
  } satisfies Partial<BackupDeps> as unknown as BackupDeps;
  return { clock, engine, worker, command, backupDeps, startWorker, assign, untilStarted, awaitError, failHealthCheck };
}

test('sealed values: an error that quotes the command has the placeholder, in the status and in the log', async (t) => {
  const { assign, awaitError } = await setUp(t, { startError: cannotRun(`serve shop.example.com -a ${PASSWORD}`) });
  assign({ args: ['serve ${stored:DOMAIN} -a ${stored:PW}'] });
  assert.equal(await awaitError(), `starting container failed: ${cannotRun('serve shop.example.com -a ${stored:PW}')}`);
});

test('sealed values: the error of a container that has ended has the placeholder', async (t) => {
  const { engine, worker, assign, untilStarted, awaitError } = await setUp(t);
  assign({ env: ['PW=${stored:PW}'] });
  engine.exit(await untilStarted(), 128, { error: cannotRun(PASSWORD) });
  worker.handleEngineUp(await engine.listContainers({}));
  assert.equal(await awaitError(), `task: non-zero exit (128): ${cannotRun('${stored:PW}')}`);
});

test("sealed values: a health check's output is redacted before it is cut", async (t) => {
  for (const [output, shown] of [
    [cannotRun(`redis-cli -a ${PASSWORD} ping`), cannotRun('redis-cli -a ${stored:PW} ping')],
    [`wrong password: ${PASSWORD}\n`, 'wrong password: ${stored:PW}'],
    [`${'x'.repeat(4080)}\nwrong: pl4nted...`, 'wrong: ${stored:PW}...'],
  ] as const) {
    const { worker, assign, untilStarted, failHealthCheck } = await setUp(t);
    assign(HEALTH_CHECK);
    await untilStarted();
    const err = await failHealthCheck(output, worker);
    assert.ok(err.includes(`its health check ended with 1: ${shown}. It was never`), err);
  }
});

test('sealed values: a restarted daemon that lacks them yet withholds the text', async (t) => {
  const { worker, startWorker, assign, untilStarted, failHealthCheck } = await setUp(t);
  assign(HEALTH_CHECK);
  await untilStarted();
  await worker.halt();
  assert.match(await failHealthCheck(PASSWORD, await startWorker()), /ended with 1: \(hidden, since/);
});

test('sealed values: a readiness command that prints one', async (t) => {
  const { command, assign, awaitError } = await setUp(t);
  command.output = `denied: ${PASSWORD}`;
  assign({ env: ['PW=${stored:PW}'] }, { command: ['check'], timeout: 3600e9, start_period: 1 });
  assert.match(await awaitError(), /its command ended with 1: denied: \$\{stored:PW\}$/);
});

test('sealed values: a readiness path that answers with one', async (t) => {
  const { assign, awaitError } = await setUp(t);
  const server = createServer((_, response) => response.writeHead(500).end(JSON.stringify({ denied: PASSWORD })));
  const port = await listen(t, server);
  assign({ env: ['PW=${stored:PW}'] }, { path: '/', port, timeout: 3600e9, start_period: 1 });
  assert.match(await awaitError(), /answered 500: \{"denied":"\$\{stored:PW\}"\}$/);
});

test('sealed values: the commands of backups, archives and recoveries', async (t) => {
  const { worker, command, backupDeps: deps, assign, untilStarted } = await setUp(t);
  assign({ env: ['PW=${stored:PW}'] });
  const hook = { containerId: await untilStarted(), command: ['dump'] };
  const { signal } = new AbortController();
  const failHook = () => runHook(deps, 'before', hook).then(() => '', getErrorMessage);

  command.output = `FATAL: denied: ${PASSWORD}\n`;
  assert.match(await failHook(), /exit code 1: FATAL: denied: \$\{stored:PW\}$/);
  const recovery = runScript({ deps, context: { signal } } as RestoreJob, { ...hook, folder: '/' }, { script: '' });
  assert.match(await recovery.then(() => '', getErrorMessage), /exit code 1: FATAL: denied: \$\{stored:PW\}$/);
  command.output = `${PASSWORD} ${'x'.repeat(592)}`;
  assert.doesNotMatch(await failHook(), /nted/, 'the end of the output begins inside the value');

  Object.assign(command, { output: 'second-pl4nted', stream: 1 });
  const archive = () => runArchiveCommand(deps, { ...hook, input: '' }, signal);
  assert.deepEqual(await archive(), { code: 1, output: '${stored:PW}' });
  command.code = 0;
  assert.deepEqual(await archive(), { code: 0, output: 'second-pl4nted' }, 'the leader parses the answer');

  command.code = 1;
  worker.assign(makeAssignments('increment', 2, { remove_secret_ids: ['PW'] }));
  assert.match(await failHook(), /exit code 1: \(hidden, since/);
});

test("sealed values: one that equals the engine's words does not change what they mean", async (t) => {
  const { clock, engine, assign } = await setUp(t);
  const detail = 'Conflict. The container name "/web.1.t1" is already in use';
  engine.failNext('create', swarmError('ENGINE_REFUSED', { action: 'creating container failed', detail }));
  assign({ env: ['KIND=${stored:KIND}'] });
  await clock.advance(1_000);
  assert.equal(engine.ofTask('t1').state, 'running');
});

test('sealed values: a log is redacted until its container is gone, and withheld after a restart', async (t) => {
  const { worker, startWorker, assign, untilStarted } = await setUp(t);
  assign({ env: ['PW=${stored:PW}'] });
  const id = await untilStarted();
  const restarted = await startWorker();
  assert.throws(() => restarted.findLogRedaction(id), { code: 'LOG_WITHHELD' });
  await restarted.halt();
  worker.assign(makeAssignments('increment', 2, { remove_task_ids: ['t1'], remove_secret_ids: Object.keys(VALUES) }));
  assert.equal(worker.findLogRedaction(id)?.redact('second-pl4nted shop.example.com'), '${stored:PW} shop.example.com');
});

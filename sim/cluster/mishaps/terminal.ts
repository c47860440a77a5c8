/** Runs real `swarm` commands against a manager of a simulated cluster. */
import { join } from 'node:path';
import type { sendUnaryData } from '@grpc/grpc-js';
import { parseShellWords } from '../../../cli/flags/words.js';
import { FakeSwarm, type Result } from '../../../cli/testing/fake-swarm.js';
import { withFiles } from '../../../cli/testing/stack-files.js';
import { nextTurn, SystemClock, type Millis } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { createControlHandlers } from '../../../manager/control/grpc.js';
import type { Manager } from '../../../manager/manager.js';
import { Control, LocalNode } from '../../../proto/load.js';
import { RpcServer } from '../../../proto/rpc/server.js';

const STEP: Millis = 50;
const COMMAND_MAX: Millis = 10 * 60_000;

export interface Terminal {
  run(line: string, files?: Record<string, string>): Promise<Result>;
  close(): Promise<void>;
}

/** Virtual time passes only while the manager works on a call, so a slow machine adds none. */
export async function openTerminal({ api }: Manager, pass: (ms: Millis) => Promise<void>): Promise<Terminal> {
  const calls = { open: 0, isNew: false };
  const counted = new Proxy(api, {
    get:
      (_, method: keyof typeof api) =>
      async (...parameters: unknown[]) => {
        calls.open++;
        calls.isNew = true;
        try {
          return await (api[method] as (...all: unknown[]) => Promise<unknown>)(...parameters);
        } finally {
          calls.open--;
        }
      },
  });
  // It only lends the surroundings of a command.
  const shell = await FakeSwarm.start();
  const socket = join(shell.dir, 'sim.sock');
  const server = new RpcServer({ clock: new SystemClock(), log: silentLog });
  server.addService(Control.service, createControlHandlers(counted));
  server.addService(LocalNode.service, {
    GetStatus: (_: unknown, answer: sendUnaryData<object>) =>
      answer(null, { state: 'active', role: 'manager', manager: { quorum: true } }),
  });
  await server.listenUnix(socket);
  const io = { env: { SWARM_HOST: `unix://${socket}`, SWARM_AUTHOR: 'root' }, random: new SeededRandom(1) };

  async function run(line: string, files: Record<string, string> = {}): Promise<Result> {
    const running = shell.swarm(parseShellWords('the command', line).slice(1), { ...io, ...withFiles(files) });
    const state = { isOver: false };
    const end = (): void => void (state.isOver = true);
    running.then(end, end);
    for (let waited = 0; !state.isOver; await nextTurn()) {
      if (calls.open === 0 && !calls.isNew) continue;
      calls.isNew = false;
      await pass(STEP);
      if ((waited += STEP) > COMMAND_MAX) shell.interrupt();
    }
    return running;
  }
  return { run, close: () => server.close({ graceMs: 0 }).then(() => shell.stop()) };
}

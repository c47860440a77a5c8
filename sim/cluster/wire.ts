/**
 * A `Transport` in memory between agents and managers. Messages arrive in order and with a delay. They are encoded and
 * decoded, as over a real connection.
 */
import type { Link, SessionEvents, SessionStream, Transport } from '../../agent/transport.js';
import type { Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import type { AgentSession } from '../../manager/sessions/sessions.js';
import type { AgentMessage, AgentMessageInput } from '../../proto/gen/swarm/v1/AgentMessage.js';
import type { ManagerMessage, ManagerMessageInput } from '../../proto/gen/swarm/v1/ManagerMessage.js';
import { codec } from '../../proto/messages.js';
import { addrOf, type SimManager } from './manager.js';
import type { Surroundings } from './surroundings.js';

const up = codec<AgentMessageInput, AgentMessage>('AgentMessage');
const down = codec<ManagerMessageInput, ManagerMessage>('ManagerMessage');

const RESEND: Millis = 200;

export interface Ends {
  node: { id: string; addr: string };
  managers: readonly SimManager[];
  /** Whether the connection between the two is cut. */
  isCut: (nodeId: string, managerId: string) => boolean;
}

export function wire({ node, managers, isCut }: Ends, around: Surroundings): Transport {
  const { clock, dice } = around;
  const managerAt = (addr: string): SimManager | undefined => managers.find(({ id }) => addrOf(id) === addr);
  /**
   * Returns a function that calls `arrive` after a delay, in the order of the calls. Messages sent during a cut arrive
   * later, since the kernel would repeat them.
   */
  const way = (manager: SimManager): ((arrive: () => void) => void) => {
    const under: (() => void)[] = [];
    const next = (): void => {
      if (isCut(node.id, manager.id)) return void clock.after(RESEND, next);
      const [first] = under;
      first?.();
      under.shift();
      if (under.length > 0) clock.after(dice.span(0.1, 5), next);
    };
    return (arrive) => {
      if (under.push(arrive) === 1) clock.after(dice.span(0.1, 5), next);
    };
  };

  const open = (addr: string): Link => {
    const manager = managerAt(addr);
    const closes = new Set<() => void>();
    return {
      session: (events) => {
        if (!manager) throw new Error(`no manager is at ${addr}`);
        return session(manager, events, closes);
      },
      publishLogs: () => ({ send: () => Promise.resolve(), end: () => undefined }),
      close: () => {
        for (const close of closes) close();
      },
    };
  };

  const session = (manager: SimManager, events: SessionEvents, closes: Set<() => void>): SessionStream => {
    const [there, back] = [way(manager), way(manager)];
    const gone = new AbortController();
    const addr = addrOf(manager.id);
    let far: AgentSession | undefined;
    let isOver = false;
    const end = (reason: Error): void => {
      if (isOver) return;
      isOver = true;
      gone.abort();
      events.onEnd(reason);
    };
    closes.add(() => {
      isOver = true;
      gone.abort();
      there(() => far?.closed());
    });
    const waiting: AgentMessage[] = [];
    const begin = async (): Promise<void> => {
      const { running } = manager;
      if (!running) return back(() => end(swarmError('UNREACHABLE', { addr, detail: 'connection refused' })));
      const reset = (): void => {
        far = undefined;
        end(swarmError('UNREACHABLE', { addr, detail: 'connection reset' }));
      };
      running.ends.add(reset);
      back(() => isOver || events.onConnected());
      await running.sessions.ready(gone.signal);
      if (gone.signal.aborted || manager.running !== running) return;
      try {
        far = running.sessions.open(node, {
          send: (message) => {
            const copy = down.decode(message);
            back(() => isOver || events.onMessage(copy));
            return true;
          },
          close: (error) =>
            back(() => end(error ?? swarmError('UNREACHABLE', { addr, detail: 'the manager ended the session' }))),
        });
      } catch (error) {
        return back(() => end(error as Error));
      }
      for (const message of waiting.splice(0)) far.receive(message);
    };
    there(() => void begin());
    return {
      send: (message) => {
        const copy = up.canonical(message);
        there(() => {
          if (gone.signal.aborted) return;
          if (far) far.receive(copy);
          else waiting.push(copy);
        });
      },
    };
  };

  const knock = (addr: string, signal: AbortSignal): Promise<boolean> => {
    const manager = managerAt(addr);
    return new Promise((resolve) => {
      signal.addEventListener('abort', () => resolve(false), { once: true });
      if (manager) way(manager)(() => resolve(manager.running !== undefined));
    });
  };
  return { open, knock };
}

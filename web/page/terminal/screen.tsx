/**
 * One terminal (xterm.js) in the web UI, with a shell in a task's container. The `tab` describes that shell, and
 * `state.is` names its current state. The shell runs as long as this component is mounted. `onLeave` is called when the
 * user presses the key that moves the focus out of the terminal.
 */
import { effect, signal } from '@preact/signals';
import { FitAddon } from '@xterm/addon-fit';
import type { Terminal } from '@xterm/xterm';
import { RotateCw } from 'lucide-preact';
import { useEffect, useRef } from 'preact/hooks';
import { formatTaskName, listServiceTasks } from '../link/cluster.js';
import { connectionStatus } from '../link/connection.js';
import { Button } from '../ui/button.js';
import { ToneIcon } from '../ui/status.js';
import type { StatusTone } from '../ui/tone.js';
import { Sentence } from '../ui/text.js';
import { connectToShell, isLeaveKey, createTerminal, buildTerminalTheme } from './emulator.js';
import { canOpenShell, openShell, toShellTarget, type ShellState, type ShellTab } from './shells.js';

/** Off by default: screen reader mode slows the terminal down, and a web page cannot detect whether it is needed. */
export const isScreenReaderMode = signal(false);

/** Returns the status colour for the state of a shell. */
export function getShellTone(state: ShellState): StatusTone {
  if (state.is === 'exited') return 'idle';
  return ({ starting: 'busy', open: 'good', failed: 'warn' } as const)[state.is];
}

export function TerminalScreen({ tab, isShown, onLeave }: { tab: ShellTab; isShown: boolean; onLeave: () => void }) {
  const element = useRef<HTMLDivElement>(null);
  const terminal = useRef<Terminal>(undefined);
  useEffect(() => {
    const parent = element.current;
    if (!parent) return undefined;
    const instance = (terminal.current = createTerminal());
    const fitter = new FitAddon();
    instance.loadAddon(fitter);
    instance.open(parent);
    const fit = (): void => void (parent.clientHeight > 0 && fitter.fit());
    fit();
    const resizeObserver = new ResizeObserver(fit);
    resizeObserver.observe(parent);
    const cleanups = [
      connectToShell(instance, tab),
      effect(() => void (instance.options.theme = buildTerminalTheme())),
      effect(() => void (instance.options.screenReaderMode = isScreenReaderMode.value)),
    ];
    return () => {
      resizeObserver.disconnect();
      for (const cleanup of cleanups) cleanup();
      instance.dispose();
    };
  }, []);
  useEffect(() => void (isShown && terminal.current?.focus()), [isShown]);

  const handleKeyDown = (event: KeyboardEvent): void => {
    event.stopPropagation(); // the web UI's shortcuts mean something else in a shell
    if (!isLeaveKey(event)) return;
    event.preventDefault();
    onLeave();
  };
  const state = tab.state.value;
  return (
    <div class="terminal-screen" role="group" aria-label={`Terminal of ${tab.name}`} hidden={!isShown}>
      {/* Clear the selection after a copy, so that the next Ctrl-C interrupts the program again. */}
      <div
        ref={element}
        class="terminal-cells"
        onKeyDown={handleKeyDown}
        onCopy={() => terminal.current?.clearSelection()}
      />
      <div role="status" aria-busy={state.is === 'starting'}>
        {state.is === 'starting' && <p class="terminal-starting soft small">Starting a shell on {tab.node}…</p>}
        {(state.is === 'exited' || state.is === 'failed') && <ShellEndNotice tab={tab} state={state} />}
      </div>
    </div>
  );
}

function ShellEndNotice({ tab, state }: { tab: ShellTab; state: Extract<ShellState, { is: 'exited' | 'failed' }> }) {
  const candidates = listServiceTasks(tab.serviceId).filter(canOpenShell);
  /** The task in which a new shell can open: the same one, or else its replacement, which has the same name. */
  const task =
    candidates.find(({ id }) => id === tab.taskId) ??
    candidates.find((candidate) => formatTaskName(candidate) === tab.name);
  return (
    <div class="terminal-end" data-tone={getShellTone(state)}>
      <ToneIcon tone={getShellTone(state)} />
      <p>
        {state.is === 'exited' ? `The shell has ended with exit code ${state.code}.` : <Sentence text={state.why} />}
        {!task && ' The task is not running.'}
      </p>
      {task && (
        <Button
          icon={RotateCw}
          disabled={connectionStatus.value.is !== 'open'}
          onClick={() => openShell(toShellTarget(task), tab)}
        >
          {task.id === tab.taskId ? 'New shell' : 'New shell in its successor'}
        </Button>
      )}
    </div>
  );
}

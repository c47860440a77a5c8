/** One terminal. Its shell runs as long as this component is mounted. */
import { effect, signal } from '@preact/signals';
import { FitAddon } from '@xterm/addon-fit';
import type { Terminal } from '@xterm/xterm';
import { RotateCw } from 'lucide-preact';
import { useEffect, useRef } from 'preact/hooks';
import { nameOfTask, tasksOfService } from '../link/cluster.js';
import { status } from '../link/connection.js';
import { Button } from '../ui/button.js';
import { ToneIcon } from '../ui/status.js';
import type { Tone } from '../ui/tone.js';
import { Sentence } from '../ui/text.js';
import { connect, isLeaveKey, newTerminal, themeNow } from './emulator.js';
import { mayHaveShell, openShell, targetOf, type ShellState, type ShellTab } from './shells.js';

/** Off by default: screen reader mode slows the terminal down, and a web page cannot detect whether it is needed. */
export const isForScreenReader = signal(false);

export function toneOfShell(state: ShellState): Tone {
  if (state.is === 'exited') return 'idle';
  return ({ starting: 'busy', open: 'good', failed: 'warn' } as const)[state.is];
}

export function Screen({ tab, isShown, onLeave }: { tab: ShellTab; isShown: boolean; onLeave: () => void }) {
  const element = useRef<HTMLDivElement>(null);
  const terminal = useRef<Terminal>(undefined);
  useEffect(() => {
    const parent = element.current;
    if (!parent) return undefined;
    const made = (terminal.current = newTerminal());
    const fitter = new FitAddon();
    made.loadAddon(fitter);
    made.open(parent);
    const fit = (): void => void (parent.clientHeight > 0 && fitter.fit());
    fit();
    const sizes = new ResizeObserver(fit);
    sizes.observe(parent);
    const stops = [
      connect(made, tab),
      effect(() => void (made.options.theme = themeNow())),
      effect(() => void (made.options.screenReaderMode = isForScreenReader.value)),
    ];
    return () => {
      sizes.disconnect();
      for (const stop of stops) stop();
      made.dispose();
    };
  }, []);
  useEffect(() => void (isShown && terminal.current?.focus()), [isShown]);

  const keepKey = (event: KeyboardEvent): void => {
    event.stopPropagation(); // the web UI's shortcuts mean something else in a shell
    if (!isLeaveKey(event)) return;
    event.preventDefault();
    onLeave();
  };
  const state = tab.state.value;
  return (
    <div class="terminal-screen" role="group" aria-label={`Terminal of ${tab.name}`} hidden={!isShown}>
      {/* Clear the selection after a copy, so that the next Ctrl-C interrupts the program again. */}
      <div ref={element} class="terminal-cells" onKeyDown={keepKey} onCopy={() => terminal.current?.clearSelection()} />
      <div role="status" aria-busy={state.is === 'starting'}>
        {state.is === 'starting' && <p class="terminal-starting soft small">Starting a shell on {tab.node}…</p>}
        {(state.is === 'exited' || state.is === 'failed') && <End tab={tab} state={state} />}
      </div>
    </div>
  );
}

function End({ tab, state }: { tab: ShellTab; state: Extract<ShellState, { is: 'exited' | 'failed' }> }) {
  const possible = tasksOfService(tab.serviceId).filter(mayHaveShell);
  const task = possible.find(({ id }) => id === tab.taskId) ?? possible.find((each) => nameOfTask(each) === tab.name);
  return (
    <div class="terminal-end" data-tone={toneOfShell(state)}>
      <ToneIcon tone={toneOfShell(state)} />
      <p>
        {state.is === 'exited' ? `The shell has ended with exit code ${state.code}.` : <Sentence text={state.why} />}
        {!task && ' The task is not running.'}
      </p>
      {task && (
        <Button icon={RotateCw} disabled={status.value.is !== 'open'} onClick={() => openShell(targetOf(task), tab)}>
          {task.id === tab.taskId ? 'New shell' : 'New shell in its successor'}
        </Button>
      )}
    </div>
  );
}

/** The drawer at the bottom of every view, with a tab for each open terminal. */
import './terminal.css';
import { signal } from '@preact/signals';
import { ChevronDown, ChevronUp, Speech, X } from 'lucide-preact';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { Button } from '../ui/button.js';
import { ToneIcon } from '../ui/status.js';
import { LEAVE_KEY } from './emulator.js';
import { isForScreenReader, Screen, toneOfShell } from './screen.js';
import { closeShell, current, isMinimised, shells, show, type ShellTab } from './shells.js';

/** The drawer's height, in percent of the window's height. */
const share = signal(40);
const [SHARE_MIN, SHARE_MAX] = [20, 85];
const SHARE_STEPS: Record<string, number> = { ArrowUp: 5, ArrowDown: -5 };

const STATE_WORDS = { starting: 'starting', open: 'open', exited: 'ended', failed: 'failed' };

export function Drawer() {
  const element = useRef<HTMLElement>(null);
  const height = isMinimised.value ? 'var(--terminal-bar)' : `${share.value}dvh`;
  useLayoutEffect(() => {
    const { style } = document.documentElement;
    style.setProperty('--drawer', height);
    return () => void style.removeProperty('--drawer');
  }, [height]);
  // Ask before unloading while a terminal has the focus. Ctrl-W deletes a word in a shell, but most browsers close the
  // tab, and a page cannot prevent that.
  useEffect(() => {
    const warn = (event: Event): void => {
      if (element.current?.querySelector('.terminal-cells:focus-within')) event.preventDefault();
    };
    addEventListener('beforeunload', warn);
    return () => removeEventListener('beforeunload', warn);
  }, []);
  const leave = (): void => element.current?.querySelector<HTMLElement>('[aria-current="true"]')?.focus();
  return (
    <section ref={element} class="terminal-drawer" aria-label="Terminals">
      {!isMinimised.value && <Grip />}
      <div class="terminal-bar">
        <ul>
          {shells.value.map((tab) => (
            <Tab key={tab.id} tab={tab} />
          ))}
        </ul>
        {!isMinimised.value && (
          <>
            <span class="terminal-hint soft wide-only">
              <kbd>{LEAVE_KEY}</kbd> leaves the terminal
            </span>
            <Button
              look="quiet"
              icon={Speech}
              label="Screen reader mode"
              aria-pressed={isForScreenReader.value}
              onClick={() => (isForScreenReader.value = !isForScreenReader.value)}
            />
          </>
        )}
        <Button
          look="quiet"
          icon={isMinimised.value ? ChevronUp : ChevronDown}
          label={isMinimised.value ? 'Show the terminals' : 'Minimise the terminals'}
          onClick={() => (isMinimised.value = !isMinimised.value)}
        />
      </div>
      {shells.value.map((tab) => (
        <Screen key={tab.id} tab={tab} isShown={tab === current.value && !isMinimised.value} onLeave={leave} />
      ))}
    </section>
  );
}

function Tab({ tab }: { tab: ShellTab }) {
  const state = tab.state.value;
  const close = (): void => {
    closeShell(tab);
    if (shells.value.length === 0) document.querySelector('main')?.focus({ preventScroll: true });
  };
  return (
    <li>
      <button type="button" class="terminal-tab" aria-current={tab === current.value} onClick={() => show(tab)}>
        <ToneIcon tone={toneOfShell(state)} />
        <span class="name clip">{tab.name}</span>
        <span class="soft clip">{tab.node}</span>
        <span class="unseen">{STATE_WORDS[state.is]}</span>
      </button>
      <Button look="quiet" icon={X} label={`Close the terminal of ${tab.name}`} onClick={close} />
    </li>
  );
}

function Grip() {
  const grow = (by: number): void => void (share.value = Math.min(SHARE_MAX, Math.max(SHARE_MIN, share.value + by)));
  return (
    <div
      class="terminal-grip"
      role="separator"
      tabIndex={0}
      aria-label="Height of the terminals"
      aria-orientation="horizontal"
      aria-valuemin={SHARE_MIN}
      aria-valuemax={SHARE_MAX}
      aria-valuenow={Math.round(share.value)}
      onPointerDown={({ currentTarget, pointerId }) => currentTarget.setPointerCapture(pointerId)}
      onPointerMove={({ currentTarget: grip, pointerId, clientY }) => {
        const { top, height } = grip.getBoundingClientRect();
        if (grip.hasPointerCapture(pointerId)) grow((100 * (top + height / 2 - clientY)) / innerHeight);
      }}
      onKeyDown={(event) => {
        const step = SHARE_STEPS[event.key];
        if (step === undefined) return;
        event.preventDefault();
        grow(step);
      }}
    />
  );
}

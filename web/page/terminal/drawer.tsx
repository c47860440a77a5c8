/** The drawer at the bottom of every view, with a tab for each open terminal. */
import './terminal.css';
import { signal } from '@preact/signals';
import { ChevronDown, ChevronUp, Speech, X } from 'lucide-preact';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { Button } from '../ui/button.js';
import { ToneIcon } from '../ui/status.js';
import { LEAVE_KEY } from './emulator.js';
import { isScreenReaderMode, TerminalScreen, getShellTone } from './screen.js';
import { closeShell, currentTab, isMinimised, shellTabs, showTab, type ShellTab } from './shells.js';

/** The drawer's height, in percent of the window's height. */
const heightPercent = signal(40);
const [HEIGHT_MIN, HEIGHT_MAX] = [20, 85];
const HEIGHT_STEP_BY_KEY: Record<string, number> = { ArrowUp: 5, ArrowDown: -5 };

const STATE_LABELS = { starting: 'starting', open: 'open', exited: 'ended', failed: 'failed' };

export function TerminalDrawer() {
  const element = useRef<HTMLElement>(null);
  const height = isMinimised.value ? 'var(--terminal-bar)' : `${heightPercent.value}dvh`;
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
  const focusCurrentTab = (): void => element.current?.querySelector<HTMLElement>('[aria-current="true"]')?.focus();
  return (
    <section ref={element} class="terminal-drawer" aria-label="Terminals">
      {!isMinimised.value && <ResizeHandle />}
      <div class="terminal-bar">
        <ul>
          {shellTabs.value.map((tab) => (
            <Tab key={tab.id} tab={tab} />
          ))}
        </ul>
        {!isMinimised.value && (
          <>
            <span class="terminal-hint soft wide-only">
              <kbd>{LEAVE_KEY}</kbd> leaves the terminal
            </span>
            <Button
              variant="quiet"
              icon={Speech}
              label="Screen reader mode"
              aria-pressed={isScreenReaderMode.value}
              onClick={() => (isScreenReaderMode.value = !isScreenReaderMode.value)}
            />
          </>
        )}
        <Button
          variant="quiet"
          icon={isMinimised.value ? ChevronUp : ChevronDown}
          label={isMinimised.value ? 'Show the terminals' : 'Minimise the terminals'}
          onClick={() => (isMinimised.value = !isMinimised.value)}
        />
      </div>
      {shellTabs.value.map((tab) => (
        <TerminalScreen
          key={tab.id}
          tab={tab}
          isShown={tab === currentTab.value && !isMinimised.value}
          onLeave={focusCurrentTab}
        />
      ))}
    </section>
  );
}

function Tab({ tab }: { tab: ShellTab }) {
  const state = tab.state.value;
  const close = (): void => {
    closeShell(tab);
    if (shellTabs.value.length === 0) document.querySelector('main')?.focus({ preventScroll: true });
  };
  return (
    <li>
      <button type="button" class="terminal-tab" aria-current={tab === currentTab.value} onClick={() => showTab(tab)}>
        <ToneIcon tone={getShellTone(state)} />
        <span class="name clip">{tab.name}</span>
        <span class="soft clip">{tab.node}</span>
        <span class="unseen">{STATE_LABELS[state.is]}</span>
      </button>
      <Button variant="quiet" icon={X} label={`Close the terminal of ${tab.name}`} onClick={close} />
    </li>
  );
}

function ResizeHandle() {
  const grow = (delta: number): void =>
    void (heightPercent.value = Math.min(HEIGHT_MAX, Math.max(HEIGHT_MIN, heightPercent.value + delta)));
  return (
    <div
      class="terminal-grip"
      role="separator"
      tabIndex={0}
      aria-label="Height of the terminals"
      aria-orientation="horizontal"
      aria-valuemin={HEIGHT_MIN}
      aria-valuemax={HEIGHT_MAX}
      aria-valuenow={Math.round(heightPercent.value)}
      onPointerDown={({ currentTarget, pointerId }) => currentTarget.setPointerCapture(pointerId)}
      onPointerMove={({ currentTarget: grip, pointerId, clientY }) => {
        const { top, height } = grip.getBoundingClientRect();
        if (grip.hasPointerCapture(pointerId)) grow((100 * (top + height / 2 - clientY)) / innerHeight);
      }}
      onKeyDown={(event) => {
        const step = HEIGHT_STEP_BY_KEY[event.key];
        if (step === undefined) return;
        event.preventDefault();
        grow(step);
      }}
    />
  );
}

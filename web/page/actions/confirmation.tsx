/** A toast that reports the result of the last action, both visually and to screen readers. */
import './confirmation.css';
import { signal } from '@preact/signals';
import { X } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import type { Millis } from '../../../lib/clock.js';
import { currentPath } from '../router.js';
import { clock } from '../link/time.js';
import { Button, LinkButton } from '../ui/button.js';
import { ToneIcon } from '../ui/status.js';
import { Sentence } from '../ui/text.js';

interface ResultToast {
  /** Only a `good` toast is dismissed automatically. */
  tone: 'good' | 'warn' | 'bad';
  text: string;
  /** The URL of the view that shows the action's effect. */
  href: string;
}

export const resultToast = signal<ResultToast | undefined>(undefined);

const AUTO_DISMISS_MS: Millis = 10_000;

const dismiss = (): void => (resultToast.value = undefined);

export function ResultToastRegion() {
  const shown = resultToast.value;
  // Screen readers announce new content only in a live region that already exists, so always render the region.
  return (
    <div class="action-confirmations" role="status">
      {shown && <ResultToastView shown={shown} />}
    </div>
  );
}

function ResultToastView({ shown }: { shown: ResultToast }) {
  const { tone, text, href } = shown;
  const [isHoveredOrFocused, setHoveredOrFocused] = useState(false);
  useEffect(
    () => (tone === 'good' && !isHoveredOrFocused ? clock.after(AUTO_DISMISS_MS, dismiss) : undefined),
    [shown, isHoveredOrFocused],
  );
  const [pauseAutoDismiss, resumeAutoDismiss] = [
    (): void => setHoveredOrFocused(true),
    (): void => setHoveredOrFocused(false),
  ];
  return (
    <div
      class="action-confirmation"
      onPointerEnter={pauseAutoDismiss}
      onPointerLeave={resumeAutoDismiss}
      onFocusIn={pauseAutoDismiss}
      onFocusOut={resumeAutoDismiss}
    >
      <ToneIcon tone={tone} />
      <p>
        <Sentence text={text} />
      </p>
      {href !== currentPath.value && <LinkButton href={href}>{tone === 'good' ? 'Watch' : 'Details'}</LinkButton>}
      <Button variant="quiet" icon={X} label="Dismiss" onClick={dismiss} />
    </div>
  );
}

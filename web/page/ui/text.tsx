/**
 * Components for server messages, commands, times and differences. All of them render their input as text, never as
 * HTML.
 */
import './text.css';
import { ArrowRight, Check, Copy } from 'lucide-preact';
import { Fragment, type VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import type { SettingDifference } from '../../../model/words/differences.js';
import { clock, now } from '../link/time.js';
import { Button } from './button.js';
import { formatRelativeTime, toSentenceCase } from './format.js';
import { leadToControl, splitSentence, type SentencePart } from './sentence-parts.js';

interface SentenceProps {
  text: string;
  stop?: string;
  /** Returns what to show in the place of a command or a flag, or undefined to keep it. */
  renderControl?: (part: SentencePart) => VNode | undefined;
}

/**
 * Renders a message from the cluster as a sentence, and formats the commands that it quotes as code. `stop` is appended
 * if the message has no final punctuation.
 */
export function Sentence({ text, stop = '.', renderControl }: SentenceProps) {
  const parts = splitSentence(toSentenceCase(text) + (/[.?!…:]$/.test(text) ? '' : stop));
  const controls = parts.map((part) => renderControl?.(part));
  return (
    <>
      {parts.map((part, index) => {
        if ('text' in part) return controls[index + 1] ? leadToControl(part.text) : part.text;
        if ('flag' in part) return controls[index] ?? part.flag;
        return (
          controls[index] ?? (
            <code key={index} class="inline">
              <UnbreakableFlags text={part.command} />
            </code>
          )
        );
      })}
    </>
  );
}

/** Keeps each command-line flag on one line. A browser would otherwise wrap after its dashes. */
const UnbreakableFlags = ({ text }: { text: string }) => (
  <>
    {text.split(/((?<= )--?[a-z][a-z-]{0,24})/).map((part, index) =>
      index % 2 === 0 ? (
        part
      ) : (
        <span key={index} class="flag">
          {part}
        </span>
      ),
    )}
  </>
);

/** Renders a host name or a URL so that it wraps at dots and slashes. */
export const BreakableAddress = ({ text }: { text: string }) => (
  <>
    {text.split(/(?<=[^./][./])(?=[^./])/).map((part, index) => (
      <Fragment key={index}>
        {index > 0 && <wbr />}
        {part}
      </Fragment>
    ))}
  </>
);

export function CopyableCommand({ text, what = 'command' }: { text: string; what?: 'command' | 'deploy key' }) {
  const code = useRef<HTMLElement>(null);
  const [isCopied, setCopied] = useState(false);
  const select = (): void => void (code.current && getSelection()?.selectAllChildren(code.current));
  const handleCopied = (): void => {
    setCopied(true);
    clock.after(1_500, () => setCopied(false));
  };
  // Browsers allow clipboard access only in a secure context. Otherwise, select the text for the user to copy.
  const copy = (): void =>
    isSecureContext ? void navigator.clipboard.writeText(text).then(handleCopied, select) : select();
  return (
    <div class="command" data-plain={what !== 'command' || undefined}>
      <code ref={code}>
        <UnbreakableFlags text={text} />
      </code>
      <Button
        variant="quiet"
        icon={isCopied ? Check : Copy}
        label={isCopied ? 'Copied' : `Copy the ${what}`}
        onClick={copy}
      />
    </div>
  );
}

/** Renders "3 min ago" or "in 2 h", with the full date and time as a tooltip. */
export function RelativeTime({ time }: { time: string | Millis }) {
  const at = typeof time === 'string' ? parseTime(time) : time;
  if (Number.isNaN(at)) return null;
  return (
    <time class="ago" dateTime={formatRfc3339(at)} title={dateTimeFormat.format(at)}>
      {formatRelativeTime(now.value - at)}
    </time>
  );
}

const dateTimeFormat = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'long' });

/** Renders a time to the second, in the browser's time zone. */
export const AbsoluteTime = ({ time }: { time: string }) => (
  <time dateTime={time}>{dateTimeFormat.format(parseTime(time))}</time>
);

export const Differences = ({ differences }: { differences: readonly SettingDifference[] }) => (
  <dl class="differences">
    {differences.map(({ key, old, new: next }, index) => (
      <div key={index}>
        <dt>{key}</dt>
        <dd>
          {old !== null && <del>{old}</del>}
          {old !== null && <ArrowRight role="img" aria-hidden={false} aria-label="becomes" />}
          {next === null ? <span class="soft">not set</span> : <ins>{next}</ins>}
        </dd>
      </div>
    ))}
  </dl>
);

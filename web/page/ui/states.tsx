/** What stands in the place of content that is not there. */
import './states.css';
import { CircleAlert, SearchX, type LucideIcon } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import type { Failure } from '../../protocol/messages.js';
import type { CallState } from '../link/calls.js';
import { Sentence } from './text.js';

/** Say why there is nothing, and how to get something. */
export const Empty = (props: { icon?: LucideIcon; title: string; children?: ComponentChildren }) => (
  <div class="empty">
    {props.icon && <props.icon />}
    <strong>{props.title}</strong>
    {props.children && <div class="empty-more soft">{props.children}</div>}
  </div>
);

/** It appears late, so that a quick answer causes no flicker. */
export const Loading = ({ lines = 3 }: { lines?: number }) => (
  <div class="loading" role="status" aria-busy="true">
    <span class="unseen">Loading</span>
    {Array.from({ length: lines }, (_, line) => (
      <i key={line} />
    ))}
  </div>
);

export function Failed({ failure: { code, message, isPassing } }: { failure: Failure }) {
  const isMissing = code === 'NOT_FOUND';
  return (
    <Empty icon={isMissing ? SearchX : CircleAlert} title={isMissing ? 'Not found' : 'This cannot be shown now'}>
      <p>
        <Sentence text={message} /> {isPassing && 'Retrying automatically.'}
      </p>
    </Empty>
  );
}

interface AnsweredProps<Item> {
  answer: CallState<Item>;
  /** The height of what is expected, in lines. */
  lines?: number;
  children: (data: Item) => ComponentChildren;
}

/** Shows an answer of the server, or why there is none. If it is old, the page's banner says so. */
export function Answered<Item>({ answer: { data, failure }, lines = 3, children }: AnsweredProps<Item>) {
  if (data !== undefined) return <>{children(data)}</>;
  return failure ? <Failed failure={failure} /> : <Loading lines={lines} />;
}

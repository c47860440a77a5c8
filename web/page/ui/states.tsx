/** Placeholders for content that is empty, still loading, or has failed to load. */
import './states.css';
import { CircleAlert, SearchX, type LucideIcon } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import type { WebUiCallFailure } from '../../protocol/messages.js';
import type { CallState } from '../link/calls.js';
import { Sentence } from './text.js';

/** The title and the children should say why there is nothing, and how to add something. */
export const EmptyState = (props: { icon?: LucideIcon; title: string; children?: ComponentChildren }) => (
  <div class="empty">
    {props.icon && <props.icon />}
    <strong>{props.title}</strong>
    {props.children && <div class="empty-more soft">{props.children}</div>}
  </div>
);

/** A loading skeleton. It appears after a short delay, so that a fast response causes no flicker. */
export const Loading = ({ lines = 3 }: { lines?: number }) => (
  <div class="loading" role="status" aria-busy="true">
    <span class="unseen">Loading</span>
    {Array.from({ length: lines }, (_, line) => (
      <i key={line} />
    ))}
  </div>
);

/** `isPassing` means that the failure is transient. */
export function ErrorState({ failure: { code, message, isPassing } }: { failure: WebUiCallFailure }) {
  const isNotFound = code === 'NOT_FOUND';
  return (
    <EmptyState icon={isNotFound ? SearchX : CircleAlert} title={isNotFound ? 'Not found' : 'This cannot be shown now'}>
      <p>
        <Sentence text={message} /> {isPassing && 'Retrying automatically.'}
      </p>
    </EmptyState>
  );
}

interface WithResponseProps<Item> {
  response: CallState<Item>;
  /** The height of the loading skeleton, in lines. */
  lines?: number;
  children: (data: Item) => ComponentChildren;
}

/**
 * Renders the response of a server call, or else its error or a loading skeleton. Stale data is still rendered, since
 * the global banner warns about it.
 */
export function WithResponse<Item>({ response: { data, failure }, lines = 3, children }: WithResponseProps<Item>) {
  if (data !== undefined) return <>{children(data)}</>;
  return failure ? <ErrorState failure={failure} /> : <Loading lines={lines} />;
}

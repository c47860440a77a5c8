/** Layout components: the frame of a view, cards, description lists and form fields. */
import './layout.css';
import { ChevronRight } from 'lucide-preact';
import { Fragment, type ComponentChildren } from 'preact';
import { useEffect, useId } from 'preact/hooks';

interface ViewProps {
  title: string;
  /** Links to the parent views, the outermost first. */
  breadcrumbs?: readonly (readonly [text: string, href: string])[];
  /** Shown beside the title. */
  status?: ComponentChildren;
  subtitle?: ComponentChildren;
  actions?: ComponentChildren;
  children?: ComponentChildren;
}

export function View({ title, breadcrumbs = [], status, subtitle, actions, children }: ViewProps) {
  useTitle(title);
  return (
    <div class="view column">
      <header class="view-head">
        <div>
          {breadcrumbs.length > 0 && (
            <nav class="trail" aria-label="Trail">
              {breadcrumbs.map(([text, href]) => (
                <Fragment key={href}>
                  <a href={href}>{text}</a>
                  <ChevronRight />
                </Fragment>
              ))}
            </nav>
          )}
          <div class="view-title">
            <h1>{title}</h1>
            {status}
          </div>
          {subtitle && <div class="view-about soft">{subtitle}</div>}
        </div>
        {actions && <div class="row">{actions}</div>}
      </header>
      {children}
    </div>
  );
}

export function useTitle(title: string): void {
  useEffect(() => void (document.title = `${title} · swarm-ts`), [title]);
}

interface CardProps {
  title?: string;
  /** Shown at the end of the title's line. */
  aside?: ComponentChildren;
  /** Removes the padding, so that a table or a list reaches the card's edges. */
  isFlush?: boolean;
  children?: ComponentChildren;
}

export function Card({ title, aside, isFlush = false, children }: CardProps) {
  const id = useId();
  return (
    <section class="card" aria-labelledby={title && id}>
      {title && (
        <div class="card-head">
          <h2 id={id}>{title}</h2>
          {aside && <div class="row small">{aside}</div>}
        </div>
      )}
      <div class={isFlush ? 'card-body flush' : 'card-body'}>{children}</div>
    </section>
  );
}

/** A list of names and values. Items without a value are omitted. */
export const DescriptionList = ({
  items,
}: {
  items: readonly (readonly [name: string, value: ComponentChildren])[];
}) => (
  <dl class="facts">
    {items.map(
      ([name, value]) =>
        (value || value === 0) && (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ),
    )}
  </dl>
);

export const FormField = ({ label, hint, children }: { label: string; hint?: string; children: ComponentChildren }) => (
  <label class="field">
    <span>{label}</span>
    {children}
    {hint && <span class="soft small">{hint}</span>}
  </label>
);

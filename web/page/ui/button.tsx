import './button.css';
import type { LucideIcon } from 'lucide-preact';
import type { ButtonHTMLAttributes, ComponentChildren } from 'preact';

export interface ButtonAppearance {
  /** A view should have at most one `primary` button. `danger` takes its place if data is replaced or deleted. */
  variant?: 'primary' | 'danger' | 'plain' | 'quiet' | undefined;
  icon?: LucideIcon | undefined;
  /** The accessible name and tooltip, needed if the button shows only an icon. */
  label?: string | undefined;
  children?: ComponentChildren;
}

type Attributes = Omit<ButtonHTMLAttributes<HTMLButtonElement>, keyof ButtonAppearance>;

export function Button({
  variant = 'plain',
  icon: Icon,
  label,
  children,
  ...attributes
}: ButtonAppearance & Attributes) {
  return (
    <button type="button" class={`button ${variant}`} aria-label={label} title={label} {...attributes}>
      {Icon && <Icon />}
      {children && <span>{children}</span>}
    </button>
  );
}

export function LinkButton({
  variant = 'plain',
  icon: Icon,
  label,
  children,
  href,
}: ButtonAppearance & { href: string }) {
  return (
    <a class={`button ${variant}`} aria-label={label} title={label} href={href}>
      {Icon && <Icon />}
      {children && <span>{children}</span>}
    </a>
  );
}

interface SegmentedControlProps<Value> {
  label: string;
  value: Value;
  options: readonly (readonly [value: Value, text: string])[];
  onChange: (value: Value) => void;
}

/** A row of buttons that selects one of a few values. */
export function SegmentedControl<Value>({ label, value, options, onChange }: SegmentedControlProps<Value>) {
  return (
    <div class="choice" role="group" aria-label={label}>
      {options.map(([option, text]) => (
        <button key={text} type="button" aria-pressed={option === value} onClick={() => onChange(option)}>
          {text}
        </button>
      ))}
    </div>
  );
}

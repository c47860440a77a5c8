import './button.css';
import type { LucideIcon } from 'lucide-preact';
import type { ButtonHTMLAttributes, ComponentChildren } from 'preact';

export interface Look {
  /** A view should have at most one `primary` button. */
  look?: 'primary' | 'plain' | 'quiet' | undefined;
  icon?: LucideIcon | undefined;
  /** The accessible name and tooltip, needed if the button shows only an icon. */
  label?: string | undefined;
  children?: ComponentChildren;
}

type Attributes = Omit<ButtonHTMLAttributes<HTMLButtonElement>, keyof Look>;

export function Button({ look = 'plain', icon: Icon, label, children, ...rest }: Look & Attributes) {
  return (
    <button type="button" class={`button ${look}`} aria-label={label} title={label} {...rest}>
      {Icon && <Icon />}
      {children && <span>{children}</span>}
    </button>
  );
}

export function LinkButton({ look = 'plain', icon: Icon, label, children, href }: Look & { href: string }) {
  return (
    <a class={`button ${look}`} aria-label={label} title={label} href={href}>
      {Icon && <Icon />}
      {children && <span>{children}</span>}
    </a>
  );
}

interface ChoiceProps<Value> {
  label: string;
  value: Value;
  options: readonly (readonly [value: Value, text: string])[];
  onChange: (value: Value) => void;
}

/** A row of buttons that selects one of a few values. */
export function Choice<Value>({ label, value, options, onChange }: ChoiceProps<Value>) {
  return (
    <div class="choice" role="group" aria-label={label}>
      {options.map(([each, text]) => (
        <button key={text} type="button" aria-pressed={each === value} onClick={() => onChange(each)}>
          {text}
        </button>
      ))}
    </div>
  );
}

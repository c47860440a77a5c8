/**
 * Lists all settings of a service, under the keys that a stack file uses for them. A null `value` is hidden from this
 * user's role. A setting with `masked` shows that text until the user reveals the value.
 */
import { Eye, EyeOff } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { ServiceSetting } from '../../protocol/services.js';
import { Button } from '../ui/button.js';

export const ServiceSettingList = ({ settings }: { settings: readonly ServiceSetting[] }) => (
  <dl class="service-settings">
    {settings.map(({ key, value, masked }) => (
      <div key={key}>
        <dt>{key}</dt>
        <dd>
          {value !== null ? (
            <SettingValue name={key} value={value} masked={masked} />
          ) : (
            <span class="service-hidden soft" title="Only the role admin sees this value">
              <EyeOff /> hidden
            </span>
          )}
        </dd>
      </div>
    ))}
  </dl>
);

function SettingValue({ name, value, masked }: { name: string; value: string; masked: string | undefined }) {
  const [isShown, setShown] = useState(false);
  if (masked === undefined) return <>{value}</>;
  return (
    <>
      {isShown ? value : masked}{' '}
      <Button
        variant="quiet"
        icon={isShown ? EyeOff : Eye}
        label={`${isShown ? 'Hide' : 'Show'} ${name}`}
        onClick={() => setShown(!isShown)}
      />
    </>
  );
}

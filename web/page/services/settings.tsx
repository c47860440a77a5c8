/** All that a service sets, under the keys of a stack file. */
import { EyeOff } from 'lucide-preact';
import type { Setting } from '../../protocol/services.js';

export const Settings = ({ settings }: { settings: readonly Setting[] }) => (
  <dl class="service-settings">
    {settings.map(({ key, value }) => (
      <div key={key}>
        <dt>{key}</dt>
        <dd>
          {value ?? (
            <span class="service-hidden soft" title="Only the role admin sees this value">
              <EyeOff /> hidden
            </span>
          )}
        </dd>
      </div>
    ))}
  </dl>
);

/**
 * Lets a view offer an action, such as scaling a service. The button only opens a dialog: nothing changes until the
 * user has seen the action's plan and confirmed it.
 */
import { computed, signal } from '@preact/signals';
import type { Action } from '../../protocol/actions.js';
import { mayAct } from '../../protocol/roles.js';
import { services } from '../link/cluster.js';
import { session } from '../link/connection.js';
import { Button, type Look } from '../ui/button.js';
import { lazy } from '../ui/lazy.js';
import { Confirmations } from './confirmation.js';

/** The action whose dialog is open. Its properties are the initial values of the dialog's fields. */
export const proposed = signal<Action | undefined>(undefined);

export const isOffered = (action: Action): boolean =>
  session.value !== undefined && mayAct(session.value, action, stackOf);

const stacksOfServices = computed(() => new Map(services.all().map(({ name, stack }) => [name, stack])));
const stackOf = (service: string): string => stacksOfServices.value.get(service) ?? '';

/** Renders nothing if the user's role does not allow the action. */
export function ActionButton({ action, ...look }: Look & { action: Action }) {
  return isOffered(action) ? <Button {...look} onClick={() => (proposed.value = action)} /> : null;
}

const ActionDialog = lazy(async () => (await import('./dialog.js')).ActionDialog, { isSilent: true });

export function ActionHost() {
  const action = proposed.value;
  return (
    <>
      {action && isOffered(action) && (
        <ActionDialog key={JSON.stringify(action)} action={action} onClose={() => (proposed.value = undefined)} />
      )}
      <Confirmations />
    </>
  );
}

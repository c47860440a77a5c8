/**
 * Lets a view offer an action, such as scaling a service. The button only opens a dialog: nothing changes until the
 * user has seen the action's plan and confirmed it.
 */
import { computed, signal } from '@preact/signals';
import type { WebUiAction } from '../../protocol/actions.js';
import { canRunAction } from '../../protocol/roles.js';
import { services } from '../link/cluster.js';
import { session } from '../link/connection.js';
import { Button, type ButtonAppearance } from '../ui/button.js';

/** The action whose dialog is open. Its properties are the initial values of the dialog's fields. */
export const proposedAction = signal<WebUiAction | undefined>(undefined);

export const isActionAllowed = (action: WebUiAction): boolean =>
  session.value !== undefined && canRunAction(session.value, action, getServiceStack);

const stackByService = computed(() => new Map(services.list().map(({ name, stack }) => [name, stack])));
/** Returns "" for a service that is unknown or belongs to no stack. */
const getServiceStack = (service: string): string => stackByService.value.get(service) ?? '';

/** Renders nothing if the user's role does not allow the action. */
export function ActionButton({ action, ...appearance }: ButtonAppearance & { action: WebUiAction }) {
  return isActionAllowed(action) ? <Button {...appearance} onClick={() => (proposedAction.value = action)} /> : null;
}

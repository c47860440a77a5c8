/**
 * The list calls of the `Control` service. Each has a unary method, whose response must fit into one message, and a
 * method that streams the same response in slices. The command and the daemon use the stream.
 */
export const LISTS = {
  ListNodes: { stream: 'StreamNodes', field: 'nodes' },
  ListServices: { stream: 'StreamServices', field: 'services' },
  ListTasks: { stream: 'StreamTasks', field: 'tasks' },
  ListSecrets: { stream: 'StreamSecrets', field: 'secrets' },
  ListConfigs: { stream: 'StreamConfigs', field: 'configs' },
  ListNetworks: { stream: 'StreamNetworks', field: 'networks' },
} as const;

export type ListMethod = keyof typeof LISTS;
/** The field of a method's response that holds the items. */
export type ListItemsField<Method extends ListMethod> = (typeof LISTS)[Method]['field'];
/** A whole response, or a slice of one. */
export type ListSlice<Method extends ListMethod, Item extends object = object> = Record<ListItemsField<Method>, Item[]>;

export const isListMethod = (method: PropertyKey): method is ListMethod => Object.hasOwn(LISTS, method);

import { View } from '../ui/layout.js';

export const StacksView = () => <View title="Stacks" />;

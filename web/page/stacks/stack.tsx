import { View } from '../ui/layout.js';

export const StackView = ({ name }: { name: string }) => <View title={name} />;

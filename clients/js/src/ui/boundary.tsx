import { Component, type ReactNode } from "react";

type BoundaryProps = { fallback: ReactNode; children: ReactNode };

/** Shows a fallback if its children fail to render, because React would otherwise unmount the whole app. */
export class Boundary extends Component<BoundaryProps, { failed: boolean }> {
  override state = { failed: false };
  static getDerivedStateFromError = () => ({ failed: true });

  /** Tries again with new children. */
  override componentDidUpdate(before: BoundaryProps, { failed }: { failed: boolean }): void {
    if (failed && this.state.failed && before.children !== this.props.children) this.setState({ failed: false });
  }
  /** React logs the errors that a boundary catches, but Preact does not. */
  override componentDidCatch(error: unknown): void {
    console.warn("Muster: a component failed to render:", error);
  }
  override render(): ReactNode {
    return this.state.failed ? this.props.fallback : this.props.children;
  }
}

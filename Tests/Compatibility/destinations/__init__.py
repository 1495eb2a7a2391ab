"""The story "destinations": what release 0.5.0 stores and offers beyond the stories "wide" and "stores"."""

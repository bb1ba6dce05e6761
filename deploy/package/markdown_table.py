"""Rows and cells of the tables in the reference pages."""


def row(*cells: str) -> str:
    return "| " + " | ".join(cell.replace("|", r"\|") for cell in cells) + " |\n"


def code(text: str) -> str:
    return f"`{text}`" if text else ""

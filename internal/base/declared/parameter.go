package declared

// BadParameter begins the error of a constructor that cannot use a parameter. Errors leave a worker as text.
const BadParameter = "unusable parameter "
